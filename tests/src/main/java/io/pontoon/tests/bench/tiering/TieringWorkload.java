package io.pontoon.tests.bench.tiering;

import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The options and rows of the workload {@code tiering}. */
@NullMarked
public final class TieringWorkload {
  public static final Workload WORKLOAD =
      new Workload(
          "tiering",
          "rows=load,restart,hot,cold,drain,off,latency memory=128 data=640 cold-data=1152 jvm=384"
              + " rounds=3 seconds=3 warm-up=10 before= kvrocks= job=32 minutes=60 rate=5"
              + " large-memory=1024 backlog=8192 sizes=1000,2000,5000,10000 gain-memory=16 shape=",
          """
          cold values on disk, with their targets, in about eight minutes
          Sizes are in MB. A node with tiering has a memory.max of --memory, and holds --data in
          incompressible values of 1 KiB and six groups. Its reference has enough memory and no tiering.
          Each node runs in a control group of twice its memory.max plus --jvm, page cache included, which
          needs root or a delegated cgroup. Routers are outside. Each ratio is the median of --rounds
          alternating rounds; rates are measured for --seconds each, after --warm-up seconds.
          --rows names some of these, separated by commas. They use one node unless they say otherwise.
            load      a bulk load's rate and disk writes
            restart   from the start of a killed node until all groups answer
            hot       GET and SET of keys that fill a quarter of --memory
            cold      GET of random keys, against the Kvrocks program --kvrocks under the same limit. Both
                      hold --cold-data, because Kvrocks can use the JVM's share for its page cache.
            drain     BullMQ workers empty a backlog of jobs of --job KiB; needs npm install in tests/apps
            off       GET and SET without tiering, against the built checkout --before
            latency   on three nodes, GET of hot keys beside cold reads and a snapshot of each group
          These take longer, and run only if they are named:
            gain      the items of each shape that a node with --gain-memory accepts, against one without
                      tiering; --shape keeps the shapes whose name has this text
            walks     the longest wait of another client during LREM and other walks of cold collections
            memory    anonymous memory during --minutes of changing value sizes, written at --rate MB/s
            linear    load time, restart time and disk space at each of --sizes, with --large-memory
            headline  three nodes with --large-memory take --backlog of jobs in six queues, and lose a leader
                      while they drain it. To fit one disk, their WAL may hold it all without a snapshot.
          """,
          TieringWorkload::measure);

  private interface SharedRow {
    void measure(ClusterPair pair) throws Exception;
  }

  private TieringWorkload() {}

  /** The rows that share two nodes. Those that need the data as it was loaded come first. */
  private static Map<String, SharedRow> sharedRows() {
    Map<String, SharedRow> rows = new LinkedHashMap<>();
    rows.put("load", LoadRows::bulkLoad);
    rows.put("restart", LoadRows::restart);
    rows.put("hot", RateRows::hot);
    rows.put("cold", RateRows::cold);
    rows.put("drain", Backlog::drain);
    return rows;
  }

  private static Map<String, Workload.Body> separateRows() {
    Map<String, Workload.Body> rows = new LinkedHashMap<>();
    rows.put("off", RateRows::off);
    rows.put("latency", SnapshotLatency::measure);
    rows.put("gain", Gains::measure);
    rows.put("walks", LongWalks::measure);
    rows.put("memory", ValueChurn::measure);
    rows.put("linear", LoadRows::linear);
    rows.put("headline", Backlog::headline);
    return rows;
  }

  private static void measure(Run run) throws Exception {
    Map<String, SharedRow> shared = sharedRows();
    Map<String, Workload.Body> separate = separateRows();
    Set<String> names = new LinkedHashSet<>(shared.keySet());
    names.addAll(separate.keySet());
    if (!run.keepNamedRows(names)) {
      return;
    }
    Optional<String> obstacle =
        ControlGroup.reasonToSkip().or(() -> Backlog.reasonToSkip(run, names));
    if (obstacle.isPresent()) {
      run.fail(obstacle.get());
      return;
    }
    shared.keySet().retainAll(names);
    separate.keySet().retainAll(names);
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    if (!shared.isEmpty()) {
      try (ClusterPair pair = new ClusterPair(run, 1)) {
        for (SharedRow row : shared.values()) {
          row.measure(pair);
        }
      }
    }
    for (Workload.Body row : separate.values()) {
      row.run(run);
    }
  }
}
