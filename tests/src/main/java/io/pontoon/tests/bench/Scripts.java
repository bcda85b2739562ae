package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Comparison;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The workload {@code scripts}. */
@NullMarked
final class Scripts {
  static final Workload WORKLOAD =
      new Workload(
          "scripts",
          "rounds=3 scale=1",
          """
          Lua scripts beside a redis-server that syncs every write
          A rate limiter runs in pipelines of 16 on the keys of one group. One connection then
          sends SET, and scripts that make ten calls on keys in three groups. Two rounds warm up.
          """,
          Scripts::measure);

  private static final String LIMITER =
      """
      local n = redis.call('incr', KEYS[1])
      if n == 1 then redis.call('pexpire', KEYS[1], ARGV[1]) end
      return {n, redis.call('pttl', KEYS[1])}
      """;

  private static final String THREE_REPLIES_USED =
      """
      local sum = 0
      for i = 1, 3 do sum = sum + (redis.call('hget', K[i], 'n') or 0) end
      for i = 1, 3 do redis.call('hincrby', K[i], 'n', 1) redis.call('expire', K[i], 600) end
      redis.call('hset', K[1], 'sum', sum % 1000)
      return sum
      """;

  private static final String ALL_REPLIES_USED =
      """
      local sum = 0
      for i = 1, 10 do sum = sum + redis.call('hincrby', K[i % 3 + 1], 'n', 1) end
      return sum
      """;

  private final Run run;
  private final Cluster cluster;
  private final RedisServer redis;
  private final Comparison comparison = new Comparison();

  private Scripts(Run run, Cluster cluster, RedisServer redis) {
    this.run = run;
    this.cluster = cluster;
    this.redis = redis;
  }

  private static void measure(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6");
        RedisServer redis = RedisServer.durable(run)) {
      new Scripts(run, cluster, redis).compare();
    }
  }

  private void compare() throws Exception {
    add("rate limiter", 300_000, "-P 16", evalsha(LIMITER, 1, List.of("{u}__rand_int__", "60000")));
    add("SET", 3_000, "-c 1", "SET", "__rand_int__", "value");
    List<String> keys = keysOfThreeGroups();
    String declared = "local K = KEYS ";
    add("three replies used", 3_000, "-c 1", evalsha(declared + THREE_REPLIES_USED, 3, keys));
    add(
        "the same with undeclared keys",
        3_000,
        "-c 1",
        evalsha("local K = ARGV " + THREE_REPLIES_USED, 0, keys));
    add("all replies used", 3_000, "-c 1", evalsha(declared + ALL_REPLIES_USED, 3, keys));
    comparison.measure(run, 2, "Pontoon", "Redis");
  }

  private void add(String name, int requests, String options, String... command) {
    int count = run.scaled(requests);
    comparison.add(
        name,
        () -> cluster.benchmark().run(count, "-r 10000 " + options, command),
        () -> redis.benchmark().run(count, "-r 10000 " + options, command));
  }

  /** Loads a script into both servers, and returns the command that calls it. */
  private String[] evalsha(String script, int keys, List<String> arguments) {
    cluster.call("SCRIPT", "LOAD", script);
    try (RespConnection connection = RespConnection.open(redis.port)) {
      String digest = connection.ask("SCRIPT", "LOAD", script).text();
      List<String> command = new ArrayList<>(List.of("EVALSHA", digest, "" + keys));
      command.addAll(arguments);
      return command.toArray(String[]::new);
    }
  }

  private List<String> keysOfThreeGroups() {
    Map<Integer, String> keys = new TreeMap<>();
    for (int tag = 1; keys.size() < 3; tag++) {
      String key = "{" + tag + "}__rand_int__";
      keys.putIfAbsent(cluster.groupOf(key), key);
    }
    return List.copyOf(keys.values());
  }
}
