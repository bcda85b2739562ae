package io.pontoon.tests.bench;

import static io.pontoon.tests.bench.NewerTypes.RANDOM;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link NewerTypes} benchmarks for arrays. Pontoon's rate relative to a Redis that syncs every
 * write is compared with the same ratio for lists.
 */
@NullMarked
final class ArrayRows {
  /**
   * The target for an array command. Its speed relative to Redis must be at least this share of the
   * matching list command's speed relative to Redis. The margin allows for variation between runs.
   */
  private static final double LEAST = 0.8;

  /**
   * The options of redis-benchmark. That tool pads its random numbers with leading zeros, so the
   * numbers can be part of key names but are not valid list indexes.
   */
  private static final String OPTIONS = NewerTypes.PIPELINED + " -r 100";

  private static final int KEYS = 100;
  private static final int ELEMENTS = 2000;

  private ArrayRows() {}

  static void writes(Run run, Cluster cluster) throws Exception {
    measure(
        run,
        cluster,
        "ARSET a# 1234 element-value",
        "LSET l# 1234 element-value",
        "ARINSERT a# element-value",
        "RPUSH l# element-value");
  }

  static void reads(Run run, Cluster cluster) throws Exception {
    measure(
        run,
        cluster,
        "ARGET a# 1234",
        "LINDEX l# 1234",
        "ARGETRANGE a# 500 599",
        "LRANGE l# 500 599");
  }

  /**
   * Measures pairs of commands. In {@code commands}, each array command is followed by the list
   * command that it is compared with.
   */
  private static void measure(Run run, Cluster cluster, String... commands) throws Exception {
    Path program = Path.of(run.text("redis"), "bin", "redis-server");
    try (RedisServer redis =
        new RedisServer(run, program, "--appendonly", "yes", "--appendfsync", "always")) {
      for (int port : List.of(cluster.port, redis.port)) {
        Search.fill(
            port,
            KEYS * ELEMENTS,
            KEYS,
            (request, i) -> {
              String key = "%012d".formatted(i % KEYS);
              request.add("ARINSERT", "a" + key, "element-value");
              request.add("RPUSH", "l" + key, "element-value");
            });
      }
      List<List<Double>> rates =
          NewerTypes.rounds(
              run,
              sides(run, cluster.benchmark(), commands),
              sides(run, redis.benchmark(), commands));
      for (int i = 0; i < commands.length; i += 2) {
        int peer = commands.length + i;
        Documents.Rates arrays = new Documents.Rates(rates.get(i), rates.get(peer));
        Documents.Rates lists = new Documents.Rates(rates.get(i + 1), rates.get(peer + 1));
        run.report(
            commands[i] + ", and a durable Redis's",
            arrays.toString(),
            "as " + commands[i + 1] + ": " + lists,
            arrays.ratio() >= LEAST * lists.ratio());
      }
    }
  }

  private static List<Callable<Double>> sides(Run run, RedisBenchmark client, String... commands) {
    return Stream.of(commands)
        .map(command -> command.replace("#", RANDOM).split(" ", -1))
        .map(words -> NewerTypes.side(run, client, OPTIONS, words))
        .toList();
  }
}
