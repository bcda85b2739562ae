package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.ServerException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which servers hold a source's keys at one moment. A comparison of the source with Pontoon proves
 * nothing if the layout changes meanwhile. The comparison may then have read a former master, or
 * missed a key that moved.
 *
 * @param trouble why the layout is unknown; null if it is known
 */
@NullMarked
public record SourceLayout(
    Map<HostPort, BitSet> masters, boolean isMigrating, @Nullable String trouble) {
  private static final int SETTLE_MILLIS = 10_000;
  private static final int RETRY_MILLIS = 200;

  /**
   * Reads the current layout from the Sentinel, or from every master of a cluster. Waits briefly
   * for the masters to agree.
   */
  public static SourceLayout of(Source source) {
    Timer timer = new Timer();
    SourceLayout layout = ask(source);
    while (layout.trouble != null && timer.millis() < SETTLE_MILLIS) {
      Timer.pause(RETRY_MILLIS);
      layout = ask(source);
    }
    return layout;
  }

  private static SourceLayout ask(Source source) {
    try {
      ClusterNodes nodes = source.refresh();
      List<ClusterNodes> views = source.viewsOfMasters();
      boolean agree = views.stream().allMatch(view -> owners(view).equals(owners(nodes)));
      return new SourceLayout(
          nodes.masters().stream()
              .filter(master -> !master.slots().isEmpty())
              .collect(
                  Collectors.toMap(
                      ClusterNodes.Node::place, ClusterNodes.Node::slots, (one, _) -> one)),
          views.stream().anyMatch(ClusterNodes::isMigrating),
          agree ? null : "its masters disagree about who holds which slots");
    } catch (ServerException e) {
      return new SourceLayout(Map.of(), false, String.valueOf(e.getMessage()));
    }
  }

  /**
   * The slots of each master, keyed by node ID because nodes may know each other under different
   * addresses.
   */
  private static Map<String, BitSet> owners(ClusterNodes view) {
    return view.masters().stream()
        .filter(master -> !master.slots().isEmpty())
        .collect(Collectors.toMap(ClusterNodes.Node::id, ClusterNodes.Node::slots));
  }

  /** Whether no key can have changed its server between this layout and a later one. */
  public boolean isStill(SourceLayout later) {
    return equals(later) && trouble == null && !isMigrating;
  }

  /** Reports a failure unless the same masters hold the same slots in the later layout. */
  public void requireSameMasters(SourceLayout later, Consumer<String> failure) {
    String unknown = trouble != null ? trouble : later.trouble;
    if (unknown != null) {
      failure.accept(
          "the source's current masters are unknown: "
              + unknown
              + "; when it is stable, check both sides with --compare-only");
    } else if (!masters.equals(later.masters)) {
      failure.accept(
          "the source failed over or moved slots meanwhile; check both sides with --compare-only");
    }
  }
}
