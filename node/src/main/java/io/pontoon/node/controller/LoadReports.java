package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.placement.Liveness;
import io.pontoon.node.placement.LoadReport;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The latest load report of each node. The controller polls the nodes for their reports, because
 * most nodes do not know where the controller runs. Polling also gives a new controller all reports
 * after one round trip. Used on the controller's thread.
 */
@NullMarked
final class LoadReports {
  private static final long POLL_NANOS = 1_000_000_000;

  /** How long a report stays valid, and how long a node's first report is awaited. */
  private static final long VALID_NANOS = 5 * POLL_NANOS;

  private record Received(LoadReport report, long at) {}

  private final @Nullable Runnable poll;
  private final TreeMap<Integer, Received> latest = new TreeMap<>();
  private final TreeMap<Integer, Long> askedSince = new TreeMap<>();
  private final TreeMap<Integer, Long> groupBytes = new TreeMap<>();
  private final TreeMap<Integer, Long> groupWork = new TreeMap<>();
  private final TreeSet<Integer> withLateReplies = new TreeSet<>();
  private boolean groupsCounted;
  private boolean hasWork;
  private boolean polling;
  private long polledAt;
  private long now;

  /**
   * {@code poll} asks every node for its report. If it is null, every node is assumed to have
   * unlimited room.
   */
  LoadReports(@Nullable Runnable poll) {
    this.poll = poll;
  }

  void tick(ClusterMap map, Liveness liveness, long now) {
    this.now = now;
    if (poll == null || map.version() < ClusterVersion.LOAD_REPORTS) {
      return;
    }
    askedSince.keySet().removeIf(id -> map.node(id) == null || liveness.deadMillis(id) > 0);
    for (NodeInfo node : map.nodes()) {
      if (liveness.deadMillis(node.id()) == 0) {
        askedSince.putIfAbsent(node.id(), now);
      }
    }
    groupsCounted &= !latest.keySet().retainAll(askedSince.keySet());
    groupsCounted &= !latest.values().removeIf(received -> now - received.at > VALID_NANOS);
    if (!polling || now - polledAt >= POLL_NANOS) {
      polling = true;
      polledAt = now;
      poll.run();
    }
  }

  /** Called when this node stops leading the meta group. */
  void clear() {
    polling = false;
    groupsCounted = false;
    latest.clear();
    askedSince.clear();
  }

  /** Returns whether the node had no valid report before. */
  boolean add(int node, LoadReport report, long at) {
    groupsCounted = false;
    return askedSince.containsKey(node) && latest.put(node, new Received(report, at)) == null;
  }

  @Nullable LoadReport of(int node) {
    Received received = latest.get(node);
    if (received != null) {
      return received.report;
    }
    return polling ? null : LoadReport.UNLIMITED;
  }

  boolean isAwaited(int node) {
    Long since = askedSince.get(node);
    return since != null && now - since < VALID_NANOS;
  }

  /** The size of a group's largest replica; 0 if none has been reported. */
  long bytes(int group) {
    countGroups();
    return groupBytes.getOrDefault(group, 0L);
  }

  /** The plain commands per second that a group's leaders have served in the last seconds. */
  long work(int group) {
    countGroups();
    return groupWork.getOrDefault(group, 0L);
  }

  /** See {@link LoadReport.Group#hasLateReplies}. */
  boolean hasLateReplies(int group) {
    countGroups();
    return withLateReplies.contains(group);
  }

  /** Whether some group has served commands in the last seconds. */
  boolean showClients() {
    countGroups();
    return hasWork;
  }

  private void countGroups() {
    if (groupsCounted) {
      return;
    }
    groupsCounted = true;
    groupBytes.clear();
    groupWork.clear();
    withLateReplies.clear();
    hasWork = false;
    for (Received received : latest.values()) {
      for (LoadReport.Group group : received.report.groups()) {
        groupBytes.merge(group.id(), group.bytes(), Math::max);
        groupWork.merge(group.id(), group.work(), Long::sum);
        hasWork |= group.work() > 0;
        if (group.hasLateReplies()) {
          withLateReplies.add(group.id());
        }
      }
    }
  }
}
