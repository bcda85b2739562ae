package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample.Rounds;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The workload {@code figures}. */
@NullMarked
final class Figures {
  static final Workload WORKLOAD =
      new Workload(
          "figures",
          "scale=1",
          """
          latency of single commands, memory for each key and restart time, in under 90 s
          Three nodes, six groups and a router get 500,000 keys. Eight connections warm them up
          for 25 s. Then one connection sends each kind of command in turn, for three rounds of
          a second. At last a node is killed and started three times, with its files in the page
          cache. --scale multiplies keys and durations.
          """,
          Figures::measure);

  private static final int VALUE_BYTES = 64;
  private static final String VALUE = "v".repeat(VALUE_BYTES);
  private static final int ROUNDS = 3;
  private static final int ROUTED_KEYS = 600;

  private Figures() {}

  private static void measure(Run run) throws Exception {
    int keys = Math.max(ROUTED_KEYS, run.scaled(500_000));
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6")) {
      long empty = cluster.metric(1, "memory_data_bytes");
      Writer.fill(run, cluster.port, keys, VALUE_BYTES).complete();
      Map<String, Load.Source> commands = commands(cluster, keys);
      List<Load.Source> all = List.copyOf(commands.values());
      Load.to(cluster.port)
          .connections(8)
          .measure(
              25 * run.decimal("scale"),
              request -> all.get(request.random.nextInt(all.size())).fill(request));
      latencies(run, cluster, commands);
      run.print(
          "%nmemory: %.0f bytes for each key on each replica, with %,d keys of %d bytes and values of %d; the node's process has %d MiB resident"
              .formatted(
                  (double) (cluster.metric(1, "memory_data_bytes") - empty) / keys,
                  keys,
                  Writer.KEY_BYTES,
                  VALUE_BYTES,
                  Processes.mebibytes(cluster.pid(1), "VmRSS")));
      run.print(
          "restart: a killed node has loaded these keys and listens %.1f s after its start (median of three)"
              .formatted(Restart.killAndTime(cluster)));
    }
  }

  private static Map<String, Load.Source> commands(Cluster cluster, int keys) {
    List<List<String>> groups = keysByGroup(cluster);
    Map<String, Load.Source> commands = new LinkedHashMap<>();
    commands.put(
        "SET", request -> request.add("SET", Writer.key(request.random.nextInt(keys)), VALUE));
    commands.put("GET", request -> request.add("GET", Writer.key(request.random.nextInt(keys))));
    commands.put("MSET of two keys in one group", request -> mset(request, groups, 0));
    commands.put(
        "MSET of two keys in two groups",
        request -> mset(request, groups, 1 + request.random.nextInt(groups.size() - 1)));
    return commands;
  }

  /** Writes two different keys, whose groups are {@code distance} apart in the list. */
  private static void mset(Load.Request request, List<List<String>> groups, int distance) {
    int group = request.random.nextInt(groups.size());
    List<String> first = groups.get(group);
    List<String> second = groups.get((group + distance) % groups.size());
    int index = request.random.nextInt(first.size());
    request.add("MSET", first.get(index), VALUE, second.get((index + 1) % second.size()), VALUE);
  }

  private static List<List<String>> keysByGroup(Cluster cluster) {
    Map<Integer, List<String>> groups = new TreeMap<>();
    for (int i = 0; i < ROUTED_KEYS; i++) {
      String key = Writer.key(i);
      groups.computeIfAbsent(cluster.groupOf(key), _ -> new ArrayList<>()).add(key);
    }
    return List.copyOf(groups.values());
  }

  private static void latencies(Run run, Cluster cluster, Map<String, Load.Source> commands) {
    Rounds rounds = new Rounds();
    for (int round = 0; round < ROUNDS; round++) {
      commands.forEach((name, source) ->
          rounds.add(name, Load.to(cluster.port).measure(run.decimal("scale"), source)));
    }
    run.print(
        "| One command at a time | p50 ms | p99 ms | commands | errors |\n"
            + "| --- | --- | --- | --- | --- |");
    for (String name : commands.keySet()) {
      run.print(
          "| %s | %.2f | %.2f | %d | %d |"
              .formatted(
                  name,
                  rounds.millis(name, 0.5),
                  rounds.millis(name, 0.99),
                  rounds.count(name),
                  rounds.errors(name)));
    }
  }
}
