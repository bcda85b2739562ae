package io.pontoon.router.limit;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyScan;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.ScatterGather;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of the private keyspaces that one loop's clients write to: what the groups reported
 * last, plus the arguments of the writes since then. Groups are asked only about keyspaces in use.
 * Used on the loop's thread.
 */
@NullMarked
public final class KeyspaceUsage {
  private static final long INTERVAL_NANOS = 200_000_000;

  /** A keyspace is measured for this long after its last write, so that deletions show. */
  private static final long ACTIVE_NANOS = 10_000_000_000L;

  /** The number of keyspaces that are remembered; the least recently used is forgotten. */
  private static final int KEYSPACES_MAX = 20_000;

  private static final class Usage {
    long measured;
    long written;

    /** The part of {@link #written} that the current request to the groups covers. */
    long covered;

    long usedAt;
  }

  private final CommandSpec sizes;
  private final ClientReads reads = new ClientReads();
  private final LinkedHashMap<String, Usage> usages = new LinkedHashMap<>(16, 0.75f, true);
  private boolean isAsking;
  private long nextAt = Long.MIN_VALUE;

  public KeyspaceUsage(CommandTable table) {
    sizes = table.internal("private_sizes");
  }

  /** Whether the keyspace is below its limit; if so, the write's bytes are counted. */
  public boolean admit(String keyspace, long limit, long bytes, long now) {
    Usage usage = usages.computeIfAbsent(keyspace, _ -> new Usage());
    if (usages.size() > KEYSPACES_MAX) {
      usages.pollFirstEntry();
    }
    usage.usedAt = now;
    boolean fits = usage.measured + usage.written < limit;
    usage.written += fits ? bytes : 0;
    return fits;
  }

  /** Asks all groups about the keyspaces in use, if that is due; returns whether it has. */
  public boolean measure(ClusterClient cluster, long now) {
    RouteTable routes = cluster.table();
    if (isAsking || now < nextAt || routes == null) {
      return false;
    }
    if (routes.map().version() < ClusterVersion.KEYSPACE_SIZES) {
      usages.clear(); // Older nodes cannot measure, so the quota is not enforced yet.
    }
    List<Map.Entry<String, Usage>> active =
        usages.reversed().entrySet().stream()
            .takeWhile(each -> now - each.getValue().usedAt < ACTIVE_NANOS)
            .map(Map.Entry::copyOf)
            .toList();
    if (active.isEmpty()) {
      return false;
    }
    isAsking = true;
    nextAt = now + INTERVAL_NANOS;
    active.forEach(each -> each.getValue().covered = each.getValue().written);
    Args names =
        Args.of(
            active.stream().map(each -> each.getKey().getBytes(StandardCharsets.UTF_8)).toList());
    ScatterGather parts = new ScatterGather().internal();
    for (int group : routes.groups()) {
      ReplySink sink = parts.nextPart();
      GroupLink link = cluster.link(group);
      if (link == null
          || !link.add(sizes.id(), CommandCodec.ROUGHLY, false, reads, names, sink, now)) {
        sink.onError(Failure.busy(group));
      }
    }
    parts.gatherAll(replies -> take(active.stream().map(Map.Entry::getValue).toList(), replies));
    return true;
  }

  /** A sum that lacks a group, or some of its keys, can only raise the estimate. */
  private void take(List<Usage> asked, byte[][] replies) {
    isAsking = false;
    long[] sums = new long[2 * asked.size()];
    boolean allReplied = true;
    for (byte[] reply : replies) {
      if (reply.length == 0 || reply[0] != '*') {
        allReplied = false;
        continue;
      }
      int at = 0;
      for (int i = 0; i < sums.length; i++) {
        at = ReplyScan.afterLine(reply, at);
        sums[i] += ReplyScan.number(reply, at);
      }
    }
    for (int i = 0; i < asked.size(); i++) {
      Usage usage = asked.get(i);
      boolean isComplete = allReplied && sums[2 * i + 1] == 0;
      usage.measured = isComplete ? sums[2 * i] : Math.max(usage.measured, sums[2 * i]);
      usage.written -= usage.covered;
    }
  }
}
