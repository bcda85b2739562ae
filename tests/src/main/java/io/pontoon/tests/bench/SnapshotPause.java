package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The workload {@code snapshot-pause}. */
@NullMarked
final class SnapshotPause {
  static final Workload WORKLOAD =
      new Workload(
          "snapshot-pause",
          "keys=3000000 value=64 rate=8000 seconds=60 nodes=1 shards=6 log=48mb",
          """
          write latency during a snapshot
          Writes random keys at a fixed rate, with a small bound on the log that forces
          snapshots. Prints the latency from when a write was due, separately for writes during
          a snapshot, and each node's memory before and at its peak.
          """,
          SnapshotPause::measure);

  private static final int CONNECTIONS = 32;
  private static final Pattern COPIED =
      Pattern.compile("snapshot of index.*copy-on-write memory (\\d+)");

  private SnapshotPause() {}

  private static void measure(Run run) throws Exception {
    int nodes = run.number("nodes");
    try (Cluster cluster =
        new Cluster(
            run,
            "",
            "--nodes",
            "" + nodes,
            "--shards",
            run.text("shards"),
            "--set",
            "wal.bytes-max=" + run.text("log"))) {
      Writer.fill(run, cluster.port, run.number("keys"), run.number("value")).complete();
      writes(run, cluster).measure(5, sets(run));
      for (int node = 1; node <= nodes; node++) {
        // This resets the peak of the resident memory.
        Files.writeString(Path.of("/proc/" + cluster.pid(node) + "/clear_refs"), "5");
      }
      String before = memory(cluster, nodes, "VmRSS");
      writeAndWatch(run, cluster);
      run.print(
          "resident MiB of each node: before %s, at the most %s"
              .formatted(before, memory(cluster, nodes, "VmHWM")));
      StringBuilder logs = new StringBuilder();
      for (int node = 1; node <= nodes; node++) {
        logs.append(cluster.log("node" + node));
      }
      COPIED
          .matcher(logs)
          .results()
          .mapToLong(found -> Long.parseLong(found.group(1)))
          .max()
          .ifPresent(
              most -> run.print("peak copy-on-write memory of a snapshot: " + most + " KiB"));
    }
  }

  private static Load.Plan writes(Run run, Cluster cluster) {
    return Load.to(cluster.port)
        .connections(CONNECTIONS)
        .rate(run.number("rate"), run.decimal("seconds"))
        .timedFromDue();
  }

  private static Load.Source sets(Run run) {
    int keys = run.number("keys");
    String value = "v".repeat(run.number("value"));
    return request -> request.add("SET", Writer.key(request.random.nextInt(keys)), value);
  }

  private static void writeAndWatch(Run run, Cluster cluster) throws IOException {
    Sample without = new Sample();
    Sample during = new Sample();
    // The last time that a snapshot was seen, or Long.MAX_VALUE while one is being written.
    AtomicLong lastSnapshot = new AtomicLong(Long.MIN_VALUE);
    Set<Path> seen = new HashSet<>();
    int looks = 0;
    int busy = 0;
    try (Load load =
        writes(run, cluster)
            .listener(
                (connection, start, end, succeeded) ->
                    (lastSnapshot.get() >= start ? during : without).add(end - start))
            .start(sets(run))) {
      for (double end = Run.seconds() + run.decimal("seconds"); Run.seconds() < end; looks++) {
        List<Path> parts = snapshotsBeingWritten(cluster, run.number("nodes"));
        seen.addAll(parts);
        if (parts.isEmpty()) {
          lastSnapshot.compareAndSet(Long.MAX_VALUE, System.nanoTime());
        } else {
          lastSnapshot.set(Long.MAX_VALUE);
          busy++;
        }
        Run.pause(2);
      }
      if (load.errors() > 0) {
        run.fail(load.errors() + " errors" + load.firstError());
      }
    }
    print(run, "without", without);
    print(run, "during", during);
    run.print(
        "snapshots: %d, under way %.0f %% of the time"
            .formatted(seen.size(), 100.0 * busy / looks));
  }

  private static List<Path> snapshotsBeingWritten(Cluster cluster, int nodes) throws IOException {
    List<Path> parts = new ArrayList<>();
    for (int node = 1; node <= nodes; node++) {
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(cluster.data(node).resolve("snapshots"), "*.written.part")) {
        files.forEach(parts::add);
      }
    }
    return parts;
  }

  private static void print(Run run, String what, Sample writes) {
    run.print(
        writes.count() == 0
            ? "%-8s no writes".formatted(what)
            : "%-8s %9d writes, ms: p50 %6.2f  p99 %7.2f  p99.9 %7.2f  longest %7.2f"
                .formatted(
                    what,
                    writes.count(),
                    writes.millis(0.5),
                    writes.millis(0.99),
                    writes.millis(0.999),
                    writes.millis(1)));
  }

  private static String memory(Cluster cluster, int nodes, String field) throws IOException {
    StringJoiner sizes = new StringJoiner(" ");
    for (int node = 1; node <= nodes; node++) {
      sizes.add("" + Processes.mebibytes(cluster.pid(node), field));
    }
    return sizes.toString();
  }
}
