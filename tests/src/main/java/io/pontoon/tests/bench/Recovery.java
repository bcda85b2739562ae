package io.pontoon.tests.bench;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The workload {@code recovery}. */
@NullMarked
final class Recovery {
  static final Workload WORKLOAD =
      new Workload(
          "recovery",
          "keys=10000000 value=64 shards=6 rounds=1 stop cold",
          """
          how long a single node takes to come back with its keys
          Writes keys of 16 bytes, kills the node (--stop: with SIGTERM) and starts it again.
          Prints the seconds until it listens, and until a sample of the keys is read back and
          all are counted. --cold first drops the machine's page cache, which needs root.
          """,
          Recovery::measure);

  private static final int SAMPLES = 2_000;

  private Recovery() {}

  private static void measure(Run run) throws Exception {
    int keys = run.number("keys");
    try (Cluster cluster = new Cluster(run, "", "--nodes", "1", "--shards", run.text("shards"))) {
      Writer writer = Writer.fill(run, cluster.port, keys, run.number("value")).complete();
      long pid = cluster.pid(1);
      for (int round = 1; round <= run.number("rounds"); round++) {
        Processes.signal(run.flag("stop") ? "TERM" : "KILL", pid);
        Processes.awaitEnd(pid);
        long snapshots = megabytes(cluster.data(1).resolve("snapshots"));
        long log = megabytes(cluster.data(1).resolve("wal"));
        if (run.flag("cold")) {
          Processes.output("sync");
          Files.writeString(Path.of("/proc/sys/vm/drop_caches"), "3");
        }
        double began = Run.seconds();
        pid = cluster.startDirectly(1).pid();
        double listens = Run.seconds() - began;
        Run.require("the keys are back", 20, () -> isBack(cluster, writer, keys));
        run.print(
            "round %d: %d keys, snapshots %d MB, log %d MB: listens after %.1f s, all read after %.1f s, processor time %.1f s, at the most %d MiB resident"
                .formatted(
                    round,
                    keys,
                    snapshots,
                    log,
                    listens,
                    Run.seconds() - began,
                    Processes.processorSeconds(pid),
                    Processes.mebibytes(pid, "VmHWM")));
      }
      Processes.signal("KILL", pid);
    }
  }

  private static long megabytes(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return 0;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files
              .map(Path::toFile)
              .filter(file -> file.isFile() && !file.getName().startsWith("spare-"))
              .mapToLong(File::length)
              .sum()
          / 1_000_000;
    }
  }

  /**
   * Whether the cluster serves its data again. Returns false while the router answers with errors,
   * and throws if data was lost.
   */
  private static boolean isBack(Cluster cluster, Writer writer, int keys) {
    try (RespConnection connection = RespConnection.open(cluster.port)) {
      int samples = Math.min(SAMPLES, keys);
      for (long i = 0; i < samples; i++) {
        long key = keys * i / samples;
        Reply value = connection.call("GET", Writer.key(key));
        if (value.isError()) {
          return false;
        }
        if (value.isNil() || !Arrays.equals(value.bytes(), writer.value(key))) {
          throw new IllegalStateException("LOST: key " + key + " holds " + value);
        }
      }
      Reply size = connection.call("DBSIZE");
      if (!size.isError() && size.number() != keys) {
        throw new IllegalStateException("LOST: DBSIZE is " + size.number() + ", not " + keys);
      }
      return !size.isError();
    }
  }
}
