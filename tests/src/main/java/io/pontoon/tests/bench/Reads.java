package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Sample.Rounds;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The workload {@code consistency}. */
@NullMarked
final class Reads {
  static final Workload WORKLOAD =
      new Workload(
          "consistency",
          "seconds=4 rounds=3 keys=100000 connections=50",
          """
          each read level against STRONG
          Reads values of 64 bytes from three nodes at each level in turn, with pipelines of 1
          and 16, uniform and zipfian. Then reads one hot key at ANY MAXLAG 100, counts the
          messages of QUORUM, and pauses a leading node for 50 ms of every 200. Prints medians
          over the rounds.
          """,
          Reads::measure);

  private static final List<String> LEVELS = List.of("STRONG", "QUORUM", "ALL", "SESSION", "ANY");
  private static final List<String> LEVELS_WHILE_PAUSED = List.of("STRONG", "SESSION", "ANY");
  private static final List<Integer> PIPELINES = List.of(1, 16);
  private static final String HOT = "one hot key";

  private record Case(String level, String keys, int pipeline) {
    String title() {
      return keys.equals(HOT)
          ? "%s, %s, -P %d".formatted(keys, level, pipeline)
          : "%s, %s, -P %d".formatted(level, keys, pipeline);
    }
  }

  private final Run run;
  private final Cluster cluster;
  private final Rounds rounds = new Rounds();

  /** The cumulative weights of the keys, with exponent 0.99 as in YCSB. */
  private final double[] zipfian;

  private Reads(Run run, Cluster cluster) {
    this.run = run;
    this.cluster = cluster;
    zipfian =
        IntStream.rangeClosed(1, run.number("keys"))
            .mapToDouble(rank -> Math.pow(rank, -0.99))
            .toArray();
    Arrays.parallelPrefix(zipfian, Double::sum);
  }

  private static void measure(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6")) {
      Writer.fill(run, cluster.port, run.number("keys"), 64).complete();
      Reads reads = new Reads(run, cluster);
      reads.levels();
      reads.quorumMessages();
      reads.pausedNode();
    }
  }

  private int key(String keys, SplittableRandom random) {
    return switch (keys) {
      case HOT -> 0;
      case "uniform" -> random.nextInt(zipfian.length);
      default -> {
        int at = Arrays.binarySearch(zipfian, random.nextDouble(zipfian[zipfian.length - 1]));
        yield at < 0 ? -at - 1 : at;
      }
    };
  }

  private Sample read(Case each, int connections) {
    return Load.to(cluster.port)
        .connections(connections)
        .greeting(("CONSISTENCY " + each.level).split(" "))
        .measure(
            run.decimal("seconds"),
            request -> {
              for (int i = 0; i < each.pipeline; i++) {
                request.add("GET", Writer.key(key(each.keys, request.random)));
              }
            });
  }

  private Sample read(Case each) {
    return read(each, run.number("connections"));
  }

  private void levels() {
    List<Case> cases = new ArrayList<>();
    for (String keys : List.of("uniform", "zipfian", HOT)) {
      for (int pipeline : PIPELINES) {
        for (String level : keys.equals(HOT) ? List.of("STRONG", "ANY MAXLAG 100") : LEVELS) {
          cases.add(new Case(level, keys, pipeline));
        }
      }
    }
    LEVELS.forEach(level -> read(new Case(level, "uniform", 16)));
    for (int round = 0; round < run.number("rounds"); round++) {
      cases.forEach(each -> rounds.add(each.title(), read(each)));
    }
    run.print(
        "| reads | ops/s | ÷ STRONG | p50, p99 ms | errors |\n| --- | --- | --- | --- | --- |");
    for (Case each : cases) {
      row(each.title(), new Case("STRONG", each.keys, each.pipeline).title(), each.pipeline);
    }
  }

  private void row(String name, String base, int pipeline) {
    run.print(
        "| %s | %.0f | %.2f | %.2f, %.2f | %d |"
            .formatted(
                name,
                rounds.rate(name) * pipeline,
                rounds.rate(name) / rounds.rate(base),
                rounds.millis(name, 0.5),
                rounds.millis(name, 0.99),
                rounds.errors(name)));
  }

  private void quorumMessages() throws IOException {
    run.print(
        "\n"
            + "| QUORUM, uniform | rounds of a leader and questions of followers for each 1,000"
            + " reads |\n"
            + "| --- | --- |");
    for (int[] load : new int[][] {{1, 1}, {10, 1}, {50, 1}, {50, 16}}) {
      long messages = -readIndexMessages();
      long reads = -cluster.sum(3, "replica_reads_total");
      read(new Case("QUORUM", "uniform", load[1]), load[0]);
      messages += readIndexMessages();
      reads += cluster.sum(3, "replica_reads_total");
      run.print(
          "| %d connections, -P %d | %d |"
              .formatted(load[0], load[1], 1_000 * messages / Math.max(1, reads)));
    }
  }

  private long readIndexMessages() throws IOException {
    return cluster.sum(3, "read_index_rounds_total") + cluster.sum(3, "read_index_requests_total");
  }

  private void pausedNode() throws Exception {
    String loop =
        "trap 'kill -CONT $0; exit' INT TERM; while kill -STOP $0; do sleep 0.05; kill -CONT $0;"
            + " sleep 0.15; done";
    for (int round = 0; round < run.number("rounds"); round++) {
      LEVELS_WHILE_PAUSED.forEach(
          level -> rounds.add(level + " without", read(new Case(level, "uniform", 1))));
      Process pauser = new ProcessBuilder("sh", "-c", loop, "" + cluster.pid(1)).start();
      try {
        LEVELS_WHILE_PAUSED.forEach(
            level -> rounds.add(level, read(new Case(level, "uniform", 1))));
      } finally {
        pauser.destroy();
        pauser.waitFor();
      }
      Run.pause(1_000);
    }
    run.print(
        "\n"
            + "| a node that leads is paused 50 of every 200 ms | ops/s | ÷ without | p50, p99 ms |"
            + " errors |\n"
            + "| --- | --- | --- | --- | --- |");
    for (String level : LEVELS_WHILE_PAUSED) {
      row(level + " without", level + " without", 1);
      row(level, level + " without", 1);
    }
  }
}
