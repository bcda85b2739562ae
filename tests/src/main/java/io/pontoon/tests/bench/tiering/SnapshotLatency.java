package io.pontoon.tests.bench.tiering;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The row {@code latency}: reads of hot keys while cold reads and snapshots use the disk. */
@NullMarked
final class SnapshotLatency {
  private static final int NODES = 3;
  private static final int HOT_RATE = 1_000;
  private static final int COLD_RATE = 5_000;
  private static final int COLD_DEPTH = 5;
  private static final int CONNECTIONS = 8;

  /** Requests that a stall has delayed are sent afterwards, and their wait counts. */
  private static final int BACKLOG_SECONDS = 60;

  private final ClusterPair pair;
  private final Run run;
  private double coldReads;
  private double coldSeconds;

  private SnapshotLatency(ClusterPair pair) {
    this.pair = pair;
    this.run = pair.run;
  }

  static void measure(Run run) throws Exception {
    try (ClusterPair pair = new ClusterPair(run, NODES)) {
      pair.load();
      new SnapshotLatency(pair).compare();
    }
  }

  private void compare() throws Exception {
    warmUp(pair.reference);
    long diskBytes = warmUp(pair.tiered);
    long before = elections();
    Ratios p99 = pair.alternate("ms", (side, _) -> round(side));
    long elections = elections() - before;
    double rate = coldReads / coldSeconds;
    p99.reportAtMost(
        run,
        "p99 of hot GET beside %,.0f cold reads a second and a snapshot, against tiering off"
            .formatted(rate),
        3);
    run.report("Elections meanwhile", Long.toString(elections), "0", elections == 0);
    run.report(
        "Disk reads for each cold read, before the snapshots",
        "%,d bytes".formatted(diskBytes),
        "at least " + Keys.VALUE_BYTES,
        diskBytes >= Keys.VALUE_BYTES);
    if (rate < 0.95 * COLD_RATE) {
      run.fail("the cold reads did not reach their rate, so that row does not count");
    }
  }

  /** Returns the bytes that the nodes have read from the disk for each cold read. */
  private long warmUp(LimitedCluster side) throws IOException {
    // FAILOVER ends the balancing of leaders, whose transfers would count as elections.
    try (RespConnection connection = RespConnection.open(side.port)) {
      connection.ask("FAILOVER");
    }
    long before = side.readBytes();
    try (Load _ = hotReads(side);
        Load cold = coldReads(side)) {
      Run.pause((long) (1e3 * run.decimal("warm-up")));
      long reads = cold.stop().succeeded();
      return (side.readBytes() - before) / Math.max(1, reads);
    }
  }

  /** Returns the p99 in milliseconds. The writes make the keys hot, and the old snapshots stale. */
  private double round(LimitedCluster side) throws Exception {
    Keys.load(run, side.port, 0, Keys.hot(run));
    side.settle();
    try (Load hot = hotReads(side);
        Load cold = coldReads(side)) {
      Run.pause(500);
      hot.take();
      cold.take();
      snapshot(side.port);
      Sample latencies = Keys.complete(hot).take();
      Sample reads = Keys.complete(cold).take();
      if (side == pair.tiered) {
        coldReads += reads.count() * COLD_DEPTH;
        coldSeconds += reads.seconds();
      }
      run.log(
          "%d hot reads during %.1f s of snapshots"
              .formatted(latencies.count(), latencies.seconds()));
      return latencies.millis(0.99);
    }
  }

  private Load hotReads(LimitedCluster side) {
    return plan(side, HOT_RATE).start(Keys.gets(0, Keys.hot(run), 1));
  }

  private Load coldReads(LimitedCluster side) {
    return plan(side, COLD_RATE / COLD_DEPTH)
        .start(Keys.gets(Keys.hot(run), Keys.all(run), COLD_DEPTH));
  }

  private static Load.Plan plan(LimitedCluster side, int rate) {
    return Load.to(side.port).connections(CONNECTIONS).rate(rate, BACKLOG_SECONDS).timedFromDue();
  }

  /** Makes each group take a snapshot, as for a backup, and returns when all are written. */
  private static void snapshot(int port) throws Exception {
    try (RespConnection connection = RespConnection.open(port)) {
      List<Reply> begun = connection.ask("BACKUP", "BEGIN").parts();
      String backup = begun.get(0).utf8();
      for (Reply encoded : begun.get(3).parts()) {
        BackupPart part = MessageCodec.decode(BackupPart.class, encoded.bytes());
        String place = part.group() + "@" + part.node();
        Run.require(
            "a snapshot", 0, () -> !connection.ask("BACKUP", "READ", backup, place, "-1").isNil());
      }
      connection.ask("BACKUP", "END", backup, "SAVED");
    }
  }

  private long elections() throws IOException {
    Run.pause(1_500); // Nodes refresh their metrics about once a second.
    return pair.tiered.cluster.sum(NODES, "raft_elections_total");
  }
}
