package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.testing.RedisProcess;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/**
 * Processor time of the store for each command, beside a redis-server that gets the same commands
 * in pipelines of 16. Run by {@code ops/bench/commands.sh}, which says what the columns are.
 */
final class CommandBench {
  private static final int PIPELINE = 16;
  private static final int BATCH = 8_000;
  private static final int WARM_ROUNDS = 10;
  private static final int ROUNDS = 5;

  /**
   * In a command K stands for a key, N for the number of one of its elements, and U for a number
   * that is unique.
   *
   * @param undo runs afterwards, untimed, so that collections keep their size; or null
   */
  private record Case(String command, String undo) {}

  private record Family(String fill, Case... cases) {}

  /** Nanoseconds a command. */
  private record Round(double store, double redisProcess, double redisCommand) {}

  private static final List<Family> FAMILIES =
      List.of(
          new Family(
              "hset K fN N",
              new Case("hset K fN U", null),
              new Case("hget K fN", null),
              new Case("hincrby K fN 1", null)),
          new Family(
              "sadd K mN",
              new Case("sadd K uU", "srem K uU"),
              new Case("sismember K mN", null),
              new Case("spop K", "sadd K uU")),
          new Family(
              "zadd K N mN",
              new Case("zadd K N uU", "zrem K uU"),
              new Case("zrank K mN", null),
              new Case("zrangebyscore K N +inf limit 0 10", null)),
          new Family(
              "rpush K mN",
              new Case("lpush K mN", "lpop K"),
              new Case("lpop K", "lpush K mN"),
              new Case("lindex K N", null),
              new Case("lrange K 0 99", null)),
          new Family(
              "xadd K N-1 field vN",
              new Case("xrange K N + count 10", null),
              new Case("xadd K * field vN", null),
              new Case("xreadgroup group g c count 1 streams K >", null)));

  private final Commands commands = new Commands(Store.TABLE);
  private final RespWriter reply = new RespWriter(4096);
  private final Execution execution;
  private final SplittableRandom random = new SplittableRandom(1);
  private final RedisClient redis;
  private final int keys;
  private final int elements;
  private int unique = 1_000_000;

  private CommandBench(Keyspace keyspace, RedisClient redis, int keys, int elements) {
    this.execution =
        new Execution(
            keyspace,
            reply,
            Limits.STANDARD,
            new Watches(),
            new BlockedCommands(),
            new Transactions());
    this.redis = redis;
    this.keys = keys;
    this.elements = elements;
  }

  /** Arguments: keys, elements of each, and perhaps a pattern for the names of the commands. */
  public static void main(String[] args) throws IOException {
    String names = args.length > 2 ? args[2] : ".*";
    for (Family family : FAMILIES) {
      List<Case> cases =
          Arrays.stream(family.cases).filter(one -> name(one).matches(names)).toList();
      if (cases.isEmpty()) {
        continue;
      }
      try (RedisProcess server = new RedisProcess();
          RedisClient redis = new RedisClient(server, false);
          Keyspace keyspace = new Keyspace()) {
        var bench =
            new CommandBench(keyspace, redis, Integer.parseInt(args[0]), Integer.parseInt(args[1]));
        bench.fill(family.fill);
        for (Case one : cases) {
          bench.measure(one);
        }
      }
    }
  }

  private static String name(Case one) {
    return one.command.split(" ")[0];
  }

  private String[] words(String command, int key, int element) {
    return command
        .replace("K", "key:" + key)
        .replace("N", "" + element)
        .replace("U", "" + unique)
        .split(" ");
  }

  private void fill(String command) throws IOException {
    List<String[]> batch = new ArrayList<>();
    for (int key = 0; key < keys; key++) {
      if (command.startsWith("xadd")) {
        batch.add(words("xgroup create K g 0 mkstream", key, 0));
      }
      for (int element = 0; element < elements; element++) {
        batch.add(words(command, key, element));
        if (batch.size() >= BATCH) {
          untimed(batch);
          batch.clear();
        }
      }
    }
    untimed(batch);
  }

  private void untimed(List<String[]> batch) throws IOException {
    inStore(batch);
    inRedis(batch, BATCH);
  }

  private void measure(Case one) throws IOException {
    List<Round> rounds = new ArrayList<>();
    for (int round = 0; round < WARM_ROUNDS + ROUNDS; round++) {
      List<String[]> batch = new ArrayList<>();
      List<String[]> undo = new ArrayList<>();
      for (int i = 0; i < BATCH; i++, unique++) {
        int key = random.nextInt(keys);
        int element = random.nextInt(elements);
        batch.add(words(one.command, key, element));
        if (one.undo != null) {
          undo.add(words(one.undo, key, element));
        }
      }
      if (round < WARM_ROUNDS) {
        untimed(batch);
      } else {
        rounds.add(timed(batch));
      }
      untimed(undo);
    }
    double store = median(rounds, Round::store);
    double process = median(rounds, Round::redisProcess);
    double command = median(rounds, Round::redisCommand);
    System.out.printf(
        "%-14s %7.0f %8.0f %6.2f %8.0f %6.2f%n",
        name(one), store, process, store / process, command, store / command);
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  private Round timed(List<String[]> batch) throws IOException {
    double store = inStore(batch);
    redis.call("CONFIG", "RESETSTAT");
    String cpu = "used_cpu_(?:sys|user):([0-9.]+)";
    double before = info("cpu", cpu);
    inRedis(batch, PIPELINE);
    double seconds = info("cpu", cpu) - before;
    double micros = info("commandstats", "_" + batch.getFirst()[0] + ":calls=\\d+,usec=(\\d+)");
    return new Round(store / BATCH, seconds * 1e9 / BATCH, micros * 1e3 / BATCH);
  }

  /** The sum of the numbers that a pattern finds in a section of Redis's INFO. */
  private double info(String section, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Replies.text(redis.call("INFO", section)))
        .results()
        .mapToDouble(found -> Double.parseDouble(found.group(1)))
        .sum();
  }

  private void inRedis(List<String[]> batch, int pipeline) throws IOException {
    for (int from = 0; from < batch.size(); from += pipeline) {
      List<String[]> part = batch.subList(from, Math.min(batch.size(), from + pipeline));
      for (String[] command : part) {
        redis.send(command);
      }
      for (int i = 0; i < part.size(); i++) {
        redis.receive();
      }
    }
  }

  /** Returns the nanoseconds taken. All arguments lie in one array, as in an entry of the log. */
  private long inStore(List<String[]> batch) {
    StringBuilder text = new StringBuilder();
    for (String[] command : batch) {
      text.append((char) (command.length - 1));
      for (int i = 1; i < command.length; i++) {
        text.append((char) command[i].length()).append(command[i]);
      }
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    CommandSpec[] specs =
        batch.stream().map(command -> Store.TABLE.find(command[0])).toArray(CommandSpec[]::new);
    long now = System.currentTimeMillis();
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    int at = 0;
    for (CommandSpec spec : specs) {
      at = run(spec, bytes, at, now);
    }
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
  }

  private int run(CommandSpec spec, byte[] bytes, int from, long now) {
    Args args = execution.args();
    args.reset(bytes);
    int at = from + 1;
    for (int left = bytes[from]; left > 0; left--) {
      args.add(at + 1, bytes[at]);
      at += 1 + bytes[at];
    }
    reply.truncate(0);
    execution.begin(spec.refine(args), now, random.nextLong());
    commands.run(execution);
    if (reply.array()[0] == '-') {
      throw new IllegalStateException(Replies.show(reply.toBytes()));
    }
    return at;
  }
}
