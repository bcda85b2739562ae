package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The workload {@code failover}. */
@NullMarked
final class Failover {
  static final Workload WORKLOAD =
      new Workload(
          "failover",
          "kills=20 pause=0 nodes=3 shards=6",
          """
          how long writes fail after a leader is killed
          Kills a leading node with SIGKILL while keys of all groups are written through the
          router, and measures until every key has been written by a command sent after the
          kill. Then restarts the node and waits --pause seconds, without which that node is
          still cold at the next kill. The summary omits rounds below 50 ms, in which the node
          led no group.
          """,
          Failover::measure);

  /** The number of keys for each group. It is high enough that a group rarely gets none. */
  private static final int KEYS_PER_GROUP = 4;

  private static final int GIVE_UP_SECONDS = 30;
  private static final int LEADER_MILLIS = 50;

  private Failover() {}

  private static void measure(Run run) throws Exception {
    Sample leaders = new Sample();
    int kills = run.number("kills");
    try (Cluster cluster =
        new Cluster(run, "", "--nodes", run.text("nodes"), "--shards", run.text("shards"))) {
      run.print(cluster.output().stripTrailing());
      for (int kill = 1; kill <= kills; kill++) {
        Run.pause((long) (run.decimal("pause") * 1_000));
        List<String[]> groups = cluster.shards();
        int node = Cluster.leader(groups.get(kill % groups.size()));
        long millis = outageNanos(cluster, node, KEYS_PER_GROUP * run.number("shards")) / 1_000_000;
        run.print("kill %d, node%d: %d ms".formatted(kill, node, millis));
        if (millis >= LEADER_MILLIS) {
          leaders.add(millis * 1_000_000);
        }
        cluster.restart(node);
      }
    }
    if (leaders.count() == 0) {
      run.fail("no kill hit a leader");
    } else {
      run.print(
          "%d of %d kills hit a leader: p50 %.0f ms, p99 %.0f ms, longest %.0f ms"
              .formatted(
                  leaders.count(),
                  kills,
                  leaders.millis(0.5),
                  leaders.millis(0.99),
                  leaders.millis(1)));
    }
  }

  private static long outageNanos(Cluster cluster, int node, int keys) throws Exception {
    Set<Integer> writing = ConcurrentHashMap.newKeySet();
    Map<Integer, Long> recovered = new ConcurrentHashMap<>();
    AtomicLong killed = new AtomicLong(Long.MAX_VALUE);
    Load.Listener listener =
        (connection, start, end, succeeded) -> {
          if (succeeded) {
            writing.add(connection);
            // Count only writes that began after the kill; the killed node may have answered
            // earlier ones.
            if (start > killed.get()) {
              recovered.putIfAbsent(connection, end);
            }
          }
        };
    // A connection whose key has recovered stops sending, so that it does not slow the other
    // elections.
    Load.Source sets =
        request -> {
          if (recovered.containsKey(request.connection)) {
            Run.pause(200);
          }
          request.add("SET", "failover:" + (request.connection + 1), "v");
        };
    try (Load _ = Load.to(cluster.port).connections(keys).listener(listener).start(sets)) {
      Run.require("a write of each key", 1, () -> writing.size() == keys);
      ProcessHandle process = cluster.process(node).orElseThrow();
      long before = System.nanoTime();
      process.destroyForcibly();
      Run.pause(2); // The signal takes a moment to stop all threads.
      killed.set(System.nanoTime());
      boolean all = Run.await(GIVE_UP_SECONDS, 20, () -> recovered.size() == keys);
      long end = all ? Collections.max(recovered.values()) : System.nanoTime();
      Processes.awaitEnd(process.pid());
      return end - before;
    }
  }
}
