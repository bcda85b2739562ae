package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The workload {@code types}. */
@NullMarked
final class Types {
  static final Workload WORKLOAD =
      new Workload(
          "types",
          "cases=strings,hashes,sets,zsets,lists,stream,large-hash,large-set,large-zset,large-list"
              + " large=5000000 at-rest",
          """
          the memory of an item of each data type, beside redis-server
          For each case a cluster of one node and a redis-server start anew and get the same
          commands. The growth of their resident memory, with the JVM's heap and the log's
          buffers, is divided by the items: a million, or --large members of one collection.
          Memory is read after the start and five seconds after the last write; the JVM holds
          garbage at both moments. With --at-rest each reading is the lowest of an idle minute,
          and the data is written again to another database, which leaves out one-time costs.
          """,
          Types::measure);

  private static final int ITEMS = 1_000_000;
  private static final int ITEMS_PER_REQUEST = 1_000;

  /**
   * How one type is filled. {@code command} maps an item's number to the command that adds {@code
   * step} items, starting with that one.
   */
  private record Case(long items, int step, LongFunction<String> command) {}

  private Types() {}

  private static Map<String, Case> cases(int large) {
    LongFunction<String> field = item -> "field%02d v%07d".formatted(item % 10, item);
    LongFunction<String> member = "m%07d"::formatted;
    LongFunction<String> scored = item -> item + " " + member.apply(item);
    LongFunction<String> event =
        item -> "XADD stream * sensor s%03d value %d".formatted(item % 1_000, item % 99_991);
    Map<String, Case> cases = new LinkedHashMap<>();
    cases.put("strings", new Case(ITEMS, 1, item -> "SET key:%012d %064d".formatted(item, 0)));
    cases.put("hashes", collections("HSET key:%012d ", ITEMS, 10, field));
    cases.put("sets", collections("SADD key:%012d ", ITEMS, 10, member));
    cases.put("zsets", collections("ZADD key:%012d ", ITEMS, 10, scored));
    cases.put("lists", collections("RPUSH key:%012d ", ITEMS, 10, member));
    cases.put("stream", new Case(ITEMS, 1, event));
    cases.put("large-hash", collections("HSET large ", large, 100, "f%1$07d v%1$07d"::formatted));
    cases.put("large-set", collections("SADD large ", large, 100, member));
    cases.put("large-zset", collections("ZADD large ", large, 100, scored));
    cases.put("large-list", collections("RPUSH large ", large, 100, member));
    return cases;
  }

  private static Case collections(String start, int items, int step, LongFunction<String> item) {
    return new Case(
        items,
        step,
        first ->
            LongStream.range(first, first + step)
                .mapToObj(item)
                .collect(Collectors.joining(" ", start.formatted(first / step), "")));
  }

  private static void measure(Run run) throws Exception {
    Map<String, Case> cases = cases(run.number("large"));
    run.print("| Bytes an item | Pontoon | Redis | ratio |\n| --- | --- | --- | --- |");
    for (String name : run.text("cases").strip().split("[ ,]+", -1)) {
      Case each = cases.get(name);
      if (each == null) {
        run.fail("there is no case " + name + "; the cases are " + cases.keySet());
        return;
      }
      measure(run, name, each);
    }
  }

  private static void measure(Run run, String name, Case each) throws Exception {
    try (Cluster cluster =
            new Cluster(run, "", "--nodes", "1", "--shards", "1", "--set", "router.deadline=60s");
        RedisServer redis = new RedisServer(run)) {
      long ours = lowestMemory(run, cluster.pid(1));
      long theirs = Processes.residentBytes(redis.pid());
      for (int database : run.flag("at-rest") ? List.of(0, 1) : List.of(0)) {
        fill(cluster.port, database, each);
        fill(redis.port, database, each);
        Run.pause(5_000);
        long ourGrowth = lowestMemory(run, cluster.pid(1)) - ours;
        long theirGrowth = Processes.residentBytes(redis.pid()) - theirs;
        run.print(
            "| %s | %.1f | %.1f | %.2f |"
                .formatted(
                    database == 0 ? name : name + ", again",
                    (double) ourGrowth / each.items,
                    (double) theirGrowth / each.items,
                    (double) ourGrowth / theirGrowth));
        ours += ourGrowth;
        theirs += theirGrowth;
      }
    }
  }

  private static void fill(int port, int database, Case each) throws IOException {
    Load.Source source =
        request -> {
          long first = request.number() * ITEMS_PER_REQUEST;
          long end = Math.min(each.items, first + ITEMS_PER_REQUEST);
          for (long item = first; item < end; item += each.step) {
            request.add(each.command.apply(item).split(" ", -1));
          }
        };
    Load load =
        Load.to(port)
            .greeting("SELECT", "" + database)
            .requests(Math.ceilDiv(each.items, ITEMS_PER_REQUEST))
            .start(source)
            .join();
    if (load.errors() > 0) {
      throw new IOException("a command has failed" + load.firstError());
    }
  }

  private static long lowestMemory(Run run, long pid) throws IOException {
    long lowest = Processes.residentBytes(pid);
    for (int second = 0; second < 60 && run.flag("at-rest"); second++) {
      Run.pause(1_000);
      lowest = Math.min(lowest, Processes.residentBytes(pid));
    }
    return lowest;
  }
}
