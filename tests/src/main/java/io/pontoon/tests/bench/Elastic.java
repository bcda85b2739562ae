package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The workload {@code elastic}. */
@NullMarked
final class Elastic {
  static final Workload WORKLOAD =
      new Workload(
          "elastic",
          "connections=64 rate=2000 keys=100000 bytes=64 shards=6",
          """
          adding and removing nodes under load
          While clients read and write at a fixed rate: two nodes join three, two groups are
          added, a node is killed and its replicas are rebuilt elsewhere, a node is
          decommissioned, and all restart in turn. Prints each phase's duration, errors and
          latency, counted from when a command was due.
          """,
          Elastic::measure);

  private static final int DEAD_AFTER_SECONDS = 5;
  private static final int COPIES = 3;
  private static final int POLL_MILLIS = 50;

  private interface Step {
    void run() throws Exception;
  }

  private final Run run;
  private final Cluster cluster;
  private final Load load;

  private Elastic(Run run, Cluster cluster, Load load) {
    this.run = run;
    this.cluster = cluster;
    this.load = load;
  }

  private static void measure(Run run) throws Exception {
    int keys = run.number("keys");
    String value = "v".repeat(run.number("bytes"));
    try (Cluster cluster =
        new Cluster(
            run,
            "",
            "--nodes",
            "3",
            "--shards",
            run.text("shards"),
            "--set",
            "placement.dead-after=" + DEAD_AFTER_SECONDS + "s")) {
      Writer.fill(run, cluster.port, keys, value.length()).complete();
      Load.Source mixed =
          request -> {
            String key = Writer.key(request.random.nextInt(keys));
            request.add(
                request.random.nextBoolean()
                    ? new String[] {"GET", key}
                    : new String[] {"SET", key, value});
          };
      try (Load load =
          Load.to(cluster.port)
              .connections(run.number("connections"))
              .rate(run.number("rate"), 1)
              .timedFromDue()
              .start(mixed)) {
        new Elastic(run, cluster, load).phases();
      }
    }
  }

  private void phases() throws Exception {
    phase("warm-up", () -> Run.pause(8_000));
    Sample before = phase("before", () -> Run.pause(15_000));
    phase(
        "join",
        () -> {
          cluster.command("add");
          cluster.command("add");
          settle(0);
        });
    phase("joined", () -> Run.pause(5_000));
    Sample slots = phase("slots", this::addGroups);
    int moved =
        cluster.shards().stream()
            .filter(cells -> Integer.parseInt(cells[0]) > run.number("shards"))
            .mapToInt(cells -> Integer.parseInt(cells[2]))
            .sum();
    phase("moved", () -> settle(5_000));
    Detection detection = new Detection(cluster, 2);
    Sample death =
        phase(
            "death",
            () -> {
              cluster.kill(2);
              Run.require("new replicas", POLL_MILLIS, () -> isEmpty("node2") && isWhole());
            });
    List<Long> noticed = detection.await("DEAD");
    phase(
        "dead",
        () -> {
          cluster.restart(2);
          settle(0);
        });
    Sample left = phase("decommission", () -> cluster.command("decommission", "node1"));
    phase(
        "removed",
        () -> {
          cluster.command("remove", "node1");
          settle(0);
        });
    Sample rolled = phase("rolling-restart", () -> cluster.command("rolling-restart"));
    phase("after", () -> Run.pause(5_000));
    run.print("\na SIGKILL was noticed after, as each of the others saw it: " + noticed + " ms");
    run.print(
        "full replication after the death: %.1f s, of which %d s were waited for the node to come back"
            .formatted(death.seconds(), DEAD_AFTER_SECONDS));
    run.print(
        "slots moved: %d in %.1f s, %.0f slots/s"
            .formatted(moved, slots.seconds(), moved / slots.seconds()));
    run.print(
        "decommission: %.1f s; restart of four nodes one by one: %.1f s"
            .formatted(left.seconds(), rolled.seconds()));
    run.print(
        "p99 while slots move is %.1f times that before; errors of all clients: %d"
            .formatted(slots.millis(0.99) / before.millis(0.99), load.errors()));
  }

  private void addGroups() throws Exception {
    cluster.call("SHARDS", "ADD", "2");
    Run.pause(1_000);
    Run.require(
        "balance", POLL_MILLIS, () -> cluster.call("MIGRATE", "STATUS").contains("balanced"));
  }

  private Sample phase(String name, Step step) throws Exception {
    step.run();
    Sample seen = load.take();
    run.print(
        "%-16s %6.1f s  %8.0f ops/s  p50 %7.2f  p99 %7.2f  p99.9 %7.2f  max %7.2f ms  errors %d%s"
            .formatted(
                name,
                seen.seconds(),
                seen.rate(),
                seen.millis(0.5),
                seen.millis(0.99),
                seen.millis(0.999),
                seen.millis(1),
                seen.errors(),
                seen.firstError()));
    return seen;
  }

  private void settle(int thenMillis) throws Exception {
    Run.require("three voters in each group", POLL_MILLIS, this::isWhole);
    Run.pause(thenMillis);
  }

  private boolean isEmpty(String node) {
    return cluster.call("NODES").stream()
        .map(row -> row.split(" +"))
        .noneMatch(cells -> cells[0].equals(node) && !cells[5].equals("0"));
  }

  /** Whether every group has three voters that answer, and no membership change is running. */
  private boolean isWhole() {
    Map<String, Map<String, String>> raft = new HashMap<>();
    for (String line : cluster.call("INFO", "raft")) {
      if (line.startsWith("group")) {
        String[] parts = line.split(":", 2);
        raft.put(
            parts[0],
            Arrays.stream(parts[1].split(","))
                .map(field -> field.split("=", 2))
                .collect(Collectors.toMap(field -> field[0], field -> field[1])));
      }
    }
    for (Map.Entry<String, Map<String, String>> group : raft.entrySet()) {
      if (!group.getKey().contains("_")) {
        Map<String, String> fields = group.getValue();
        String voters =
            raft.getOrDefault(group.getKey() + "_" + fields.get("leader"), Map.of())
                .getOrDefault("config", "");
        if (voters.contains("_")
            || voters.split("\\+", -1).length != COPIES
            || !("" + COPIES).equals(fields.get("replicas"))
            || !("" + COPIES).equals(fields.get("answered"))) {
          return false;
        }
      }
    }
    return !raft.isEmpty();
  }
}
