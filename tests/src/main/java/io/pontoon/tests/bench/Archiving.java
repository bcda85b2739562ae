package io.pontoon.tests.bench;

import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The workloads of continuous backup. The archive is encrypted, and is stored in the run's
 * directory unless {@code PONTOON_ARCHIVE_URL} names a store.
 */
@NullMarked
final class Archiving implements AutoCloseable {
  private static final String[] CLUSTER = {"--nodes", "3", "--shards", "6"};
  private static final int VALUE_BYTES = 1_000;
  private static final int KEYS = 100_000;
  private static final double RATE = 10e6;
  private static final int ROUNDS = 5;

  private final Run run;
  private final Cluster cluster;
  final String url;
  private final Path key;
  private final Process process;

  /** Starts an archiver on a new prefix, and waits for its first base. */
  Archiving(Run run, Cluster cluster) throws Exception {
    this.run = run;
    this.cluster = cluster;
    Path own = Files.createTempDirectory(run.directory, "archive");
    this.url =
        System.getenv().getOrDefault("PONTOON_ARCHIVE_URL", "file://" + own)
            + "/"
            + own.getFileName();
    this.key = Files.writeString(own.resolve("key"), "bench " + "0".repeat(64));
    this.process = command("archive", "run", url, "--server=127.0.0.1:" + cluster.port).start();
    Run.require("the first base", 200, () -> info("state").equals("running"));
  }

  ProcessBuilder command(String... words) {
    List<String> line = new ArrayList<>(List.of(run.launcher));
    line.addAll(List.of(words));
    line.add("--archive.key-file=" + key);
    return new ProcessBuilder(line)
        .redirectErrorStream(true)
        .redirectOutput(key.resolveSibling(words[0] + ".log").toFile());
  }

  private String info(String field) {
    try (RespConnection connection = RespConnection.open(cluster.port)) {
      return Archiver.info(connection::ask, "archive_" + field);
    }
  }

  /**
   * Samples the archiver's lag in seconds every 100 ms, and returns the samples in ascending order.
   */
  private List<Double> lags(double seconds) {
    List<Double> lags = new ArrayList<>();
    for (double end = Run.seconds() + seconds; Run.seconds() < end; Run.pause(100)) {
      lags.add(Double.parseDouble(info("lag_seconds")));
    }
    Collections.sort(lags);
    return lags;
  }

  void catchUp() throws Exception {
    double began = Run.seconds();
    Run.require(
        "the archive is current",
        200,
        () -> Double.parseDouble(info("lag_seconds")) + 0.5 < Run.seconds() - began);
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }

  static void recoveryPoint(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", CLUSTER);
        Archiving archive = new Archiving(run, cluster)) {
      double began = Run.seconds();
      Writer writer = Writer.overwrite(cluster.port, KEYS, VALUE_BYTES, Integer.MAX_VALUE, RATE);
      archive.lags(run.scaled(20));
      List<Double> steady = archive.lags(run.scaled(120));
      double p99 = steady.get(steady.size() * 99 / 100);
      double rate = writer.bytes() / (Run.seconds() - began);
      run.report(
          "archive-lag",
          "%.2f s at p99 with %.1f MB/s".formatted(p99, rate / 1e6),
          "3 s with 10 MB/s",
          p99 <= 3 && rate >= 0.95 * RATE);
      cluster.kill(Cluster.leader(cluster.shards().getLast()));
      double most = archive.lags(20).getLast();
      writer.stop();
      String gaps = archive.info("gaps");
      run.report(
          "archive-lag",
          "%.2f s across a failover, %s gaps".formatted(most, gaps),
          "10 s",
          most <= 10 && gaps.equals("0"));
    }
  }

  /**
   * Measures throughput in alternating rounds with and without an archiver. The result is corrected
   * for the processor time that the archiver takes from the cluster.
   */
  static void cost(Run run) throws Exception {
    List<Double> ratios = new ArrayList<>();
    List<Double> measuredRatios = new ArrayList<>();
    List<Double> delays = new ArrayList<>();
    try (Cluster cluster = new Cluster(run, "", CLUSTER)) {
      throughput(cluster, run.scaled(60));
      for (int round = 0; round < ROUNDS; round++) {
        double plain = throughput(cluster, run.scaled(10));
        double plainP99 = p99(cluster, run.scaled(10));
        try (Archiving archive = new Archiving(run, cluster)) {
          throughput(cluster, run.scaled(5));
          double used = Processes.processorSeconds(archive.process.pid());
          double ratio = throughput(cluster, run.scaled(10)) / plain;
          used = Processes.processorSeconds(archive.process.pid()) - used;
          measuredRatios.add(ratio);
          ratios.add(
              ratio / (1 - used / run.scaled(10) / Runtime.getRuntime().availableProcessors()));
          delays.add(p99(cluster, run.scaled(10)) - plainP99);
        }
        cluster.call("ARCHIVE", "STOP");
      }
    }
    double ratio = Run.median(ratios, each -> each);
    double delay = Run.median(delays, each -> each);
    run.report(
        "archive-cost",
        "%.2f of the throughput (%.2f with the archiver's processor time)"
            .formatted(ratio, Run.median(measuredRatios, each -> each)),
        "0.95",
        ratio >= 0.95);
    run.report("archive-cost", "%+.2f ms at p99".formatted(delay), "2 ms", delay <= 2);
  }

  private static Load.Source sets(int pipeline) {
    String value = "x".repeat(64);
    return request ->
        IntStream.range(0, pipeline)
            .forEach(_ -> request.add("SET", Writer.key(request.random.nextInt(KEYS)), value));
  }

  private static double throughput(Cluster cluster, int seconds) {
    return Load.to(cluster.port).connections(32).measure(seconds, sets(16)).rate();
  }

  private static double p99(Cluster cluster, int seconds) {
    return Load.to(cluster.port)
        .connections(16)
        .rate(2_000, 1)
        .timedFromDue()
        .measure(seconds, sets(1))
        .millis(0.99);
  }

  static void restore(Run run) throws Exception {
    int keys = run.scaled(10_000_000);
    ProcessBuilder restore;
    try (Cluster cluster = new Cluster(run, "", CLUSTER)) {
      Writer.fill(run, cluster.port, keys, 64).complete();
      try (Archiving archive = new Archiving(run, cluster)) {
        // Each of these writes takes about 88 bytes in the log.
        Writer.overwrite(cluster.port, keys, 64, run.scaled(11_400_000), RATE).join().complete();
        archive.catchUp();
        restore = archive.command("restore", archive.url, "--temp-dir=" + run.directory);
      }
    }
    try (Cluster target = new Cluster(run, Path.of(run.launcher), "target", "", CLUSTER)) {
      restore.command().add("--to=127.0.0.1:" + target.port);
      double began = Run.seconds();
      int exit = restore.start().waitFor();
      double seconds = Run.seconds() - began;
      String found = target.call("DBSIZE").getFirst();
      run.report(
          "archive-restore",
          "%s of %d keys and %d MB of log in %.0f s"
              .formatted(found, keys, run.scaled(1_000), seconds),
          "300 s",
          exit == 0 && found.equals(Integer.toString(keys)) && seconds <= 300);
    }
  }

  static void memory(Run run) throws Exception {
    long small = peakMebibytes(run, "small", run.scaled(10_000));
    long large = peakMebibytes(run, "large", run.scaled(100_000));
    run.report(
        "archive-memory",
        "%d MiB with %d MB, %d MiB with %d MB"
            .formatted(small, run.scaled(200), large, run.scaled(2_000)),
        "the same, at most 512 MB",
        Math.max(small, large) << 20 <= 512e6 && large <= 1.2 * small);
  }

  private static long peakMebibytes(Run run, String name, int keys) throws Exception {
    try (Cluster cluster = new Cluster(run, Path.of(run.launcher), name, "", CLUSTER)) {
      Writer.fill(run, cluster.port, keys, Writer.LARGE).complete();
      Writer writer = Writer.overwrite(cluster.port, keys, Writer.LARGE, Integer.MAX_VALUE, RATE);
      try (Archiving archive = new Archiving(run, cluster)) {
        archive.lags(run.scaled(60));
        writer.stop();
        archive.catchUp();
        return Processes.mebibytes(archive.process.pid(), "VmHWM");
      }
    }
  }
}
