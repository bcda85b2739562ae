package io.pontoon.tests.bench;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code durable-writes}. */
@NullMarked
final class DurableWrites {
  static final Workload WORKLOAD =
      new Workload(
          "durable-writes",
          "redis= rounds=7 seconds=3 warm-up=45 connections=50",
          """
          SET against a Redis that waits for a replica's disk, in about two minutes
          A default cluster of three nodes and a Redis with two replicas take turns. All three Redis
          servers sync every write, and each SET is followed by WAITAOF 1 1 0 in the same request. That
          is the nearest that Redis comes to an acknowledged write of Pontoon. There are 100,000 keys
          with values of 64 bytes. --redis names the directory in which Redis 7.2 or later is installed.
          """,
          DurableWrites::measure);

  private static final String VALUE = "x".repeat(64);
  private static final double LEAST_RATIO = 1.75;

  private DurableWrites() {}

  private static void measure(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3");
        RedisProcess master = redis(run, "master");
        RedisProcess _ = redis(run, "replica1", "--replicaof", "127.0.0.1 " + master.port());
        RedisProcess _ = redis(run, "replica2", "--replicaof", "127.0.0.1 " + master.port());
        RespConnection control = RespConnection.open(master.port())) {
      Run.require(
          "two replicas",
          100,
          () -> control.ask("INFO", "replication").utf8().split("state=online", -1).length == 3);
      Load.Source set = request -> request.add("SET", "k" + request.random.nextInt(100_000), VALUE);
      Load.Source setAndWait =
          request -> {
            set.fill(request);
            request.add("WAITAOF", "1", "1", "0");
          };
      rate(run, cluster.port, "warm-up", set);
      Ratios rates = new Ratios("writes/s");
      for (int round = 0; round < run.number("rounds"); round++) {
        rates.add(
            rate(run, cluster.port, "seconds", set),
            rate(run, master.port(), "seconds", setAndWait));
      }
      run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
      rates.reportAtLeast(run, "SET against SET with WAITAOF 1 1 0", LEAST_RATIO);
    }
  }

  private static RedisProcess redis(Run run, String name, String... more) throws IOException {
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
    options.addAll(List.of("--repl-diskless-sync-delay", "0"));
    return new RedisProcess(
        Path.of(run.text("redis"), "bin", "redis-server"),
        Files.createDirectory(run.directory.resolve(name)),
        options.toArray(String[]::new));
  }

  /** {@code duration} is the name of the option that has the seconds. */
  private static double rate(Run run, int port, String duration, Load.Source source) {
    Sample sample =
        Load.to(port).connections(run.number("connections")).measure(run.decimal(duration), source);
    if (sample.errors() > 0) {
      throw new IllegalStateException("a write has failed" + sample.firstError());
    }
    return sample.rate();
  }
}
