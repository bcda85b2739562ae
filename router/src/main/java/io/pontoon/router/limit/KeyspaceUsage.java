package io.pontoon.router.limit;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.KeyspaceSizes;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.ScatterGather;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the private keyspaces that one loop's clients write to. Groups are asked only about
 * keyspaces in use. Used on the loop's thread.
 */
@NullMarked
public final class KeyspaceUsage {
  private static final long INTERVAL_NANOS = 200_000_000;

  /** The interval between measurements while a connection is waiting for one. */
  public static final long AWAITED_INTERVAL_NANOS = 10_000_000;

  /** A keyspace is measured for this long after its last write, so that deletions show. */
  private static final long ACTIVE_NANOS = 10_000_000_000L;

  /** The number of keyspaces that are remembered; the least recently used is forgotten. */
  private static final int KEYSPACES_MAX = 20_000;

  private final CommandSpec sizes;
  private final ClientReads reads = new ClientReads();
  private final LinkedHashMap<String, KeyspaceCount> counts = new LinkedHashMap<>(16, 0.75f, true);

  /** The callbacks that wait for a measurement, at most one for each connection. */
  private final List<Runnable> waiters = new ArrayList<>();

  private boolean isAsking;
  private long askedAt = Long.MIN_VALUE;

  public KeyspaceUsage(CommandTable table) {
    sizes = table.internal("private_sizes");
  }

  /** The count of a keyspace that the user with this identity is about to write to. */
  public KeyspaceCount use(String keyspace, String identity, long now) {
    KeyspaceCount count = counts.computeIfAbsent(keyspace, _ -> new KeyspaceCount());
    if (counts.size() > KEYSPACES_MAX) {
      counts.pollFirstEntry();
    }
    count.isCurrent &= now - count.usedAt < ACTIVE_NANOS;
    count.usedAt = now;
    if (!identity.isEmpty()) {
      count.addUser(identity.substring(0, Math.min(identity.length(), KeyspaceSizes.NAME_MAX)));
    }
    return count;
  }

  /**
   * Runs {@code then} after the next measurement. A measurement that is already in flight does not
   * count.
   */
  public void await(Runnable then) {
    waiters.add(then);
  }

  public boolean isAwaited() {
    return !waiters.isEmpty();
  }

  /** Asks all groups about the keyspaces in use, if that is due; returns whether it has. */
  public boolean measure(ClusterClient cluster, long now) {
    RouteTable routes = cluster.table();
    long interval = isAwaited() ? AWAITED_INTERVAL_NANOS : INTERVAL_NANOS;
    if (isAsking || now < askedAt + interval || routes == null) {
      return false;
    }
    if (routes.map().version() < ClusterVersion.KEYSPACE_SIZES) {
      counts.clear(); // Older nodes cannot measure, so the quota is not enforced yet.
    }
    Round round = new Round(routes.map().version() >= ClusterVersion.TENANT_ISOLATION);
    counts.reversed().entrySet().stream()
        .takeWhile(each -> now - each.getValue().usedAt < ACTIVE_NANOS)
        .forEach(each -> round.add(each.getKey(), each.getValue()));
    if (round.owners.isEmpty()) {
      round.waiting.forEach(Runnable::run);
      return false;
    }
    isAsking = true;
    askedAt = now;
    Args names = Args.of(round.names);
    ScatterGather parts = new ScatterGather().internal();
    for (int group : routes.groups()) {
      ReplySink sink = parts.nextPart();
      GroupLink link = cluster.link(group);
      if (link == null
          || !link.add(sizes.id(), CommandCodec.ROUGHLY, false, reads, names, sink, now)) {
        sink.onError(Failure.busy(group));
      }
    }
    parts.gatherAll(round::take);
    return true;
  }

  /** One request to all groups. */
  private final class Round {
    final List<Runnable> waiting = List.copyOf(waiters);
    final List<byte[]> names = new ArrayList<>();

    /**
     * For each name in the request, the array that sums the figures of the keyspace to which the
     * name belongs.
     */
    final List<long[]> owners = new ArrayList<>();

    private final Map<KeyspaceCount, long[]> sums = new LinkedHashMap<>();
    private final boolean isDetailed;

    Round(boolean isDetailed) {
      this.isDetailed = isDetailed;
      waiters.clear();
      if (isDetailed) {
        names.add(KeyspaceSizes.DETAILED.getBytes(StandardCharsets.ISO_8859_1));
      }
    }

    void add(String keyspace, KeyspaceCount count) {
      long[] figures = new long[KeyspaceSizes.ALL_FIGURES];
      sums.put(count, figures);
      count.beginMeasurement();
      add(keyspace, figures);
      if (isDetailed) {
        count.users.forEach(user -> add(user, figures));
      }
    }

    private void add(String name, long[] figures) {
      names.add(name.getBytes(StandardCharsets.ISO_8859_1));
      owners.add(figures);
    }

    void take(byte[][] replies) {
      isAsking = false;
      boolean allReplied = true;
      for (byte[] reply : replies) {
        if (reply.length == 0 || reply[0] != '*') {
          allReplied = false;
        } else {
          sum(reply);
        }
      }
      for (Map.Entry<KeyspaceCount, long[]> each : sums.entrySet()) {
        long[] figures = each.getValue();
        if (!isDetailed) {
          figures[KeyspaceSizes.LARGEST] = figures[KeyspaceSizes.BYTES];
        }
        each.getKey().endMeasurement(figures, allReplied);
      }
      waiting.forEach(Runnable::run);
    }

    private void sum(byte[] reply) {
      int count = isDetailed ? KeyspaceSizes.ALL_FIGURES : KeyspaceSizes.BASIC_FIGURES;
      int at = 0;
      for (long[] figures : owners) {
        for (int i = 0; i < count; i++) {
          at = ReplyScan.afterLine(reply, at);
          long figure = ReplyScan.number(reply, at);
          boolean isMaximum = i == KeyspaceSizes.LARGEST || i == KeyspaceSizes.INDEXES;
          figures[i] = isMaximum ? Math.max(figures[i], figure) : figures[i] + figure;
        }
      }
    }
  }
}
