package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Sample.Rounds;
import io.pontoon.tests.bench.harness.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code transactions}. */
@NullMarked
final class Transactions {
  static final Workload WORKLOAD =
      new Workload(
          "transactions",
          "seconds=4 rounds=5 keys=10000 connections=1,50 before=",
          """
          transactions over several groups, beside single commands and a durable redis-server
          Three nodes with six groups. MSET, MGET and MULTI take three random keys with values
          of 64 bytes. With --before DIR, what needs one group is also measured on the version
          that is built in DIR. Prints medians over the rounds.
          """,
          Transactions::measure);

  private static final String VALUE = "v".repeat(64);
  private static final int MANY = 50;

  private enum Kind {
    SET("SET"),
    MSET("MSET, three keys"),
    EXEC("MULTI, three keys"),
    EXEC_ONE_SLOT("MULTI, one slot"),
    GET("GET"),
    MGET("MGET, three keys"),
    TRANSFER("transfers"),
    HOT("two hot counters");

    private final String title;

    Kind(String title) {
      this.title = title;
    }
  }

  /** One line of the result table. Its median is divided by that of the line named {@code base}. */
  private record Case(String prefix, int port, int connections, Kind kind, String base) {
    String name() {
      return connections + " | " + prefix + kind.title;
    }
  }

  private Transactions() {}

  private static void measure(Run run) throws Exception {
    String[] options = {"--nodes", "3", "--shards", "6"};
    String other = run.text("before");
    try (Cluster cluster = new Cluster(run, "", options);
        Cluster before =
            other.isEmpty()
                ? null
                : new Cluster(run, Path.of(other, "ops/pontoon"), "before", "", options);
        RedisServer redis =
            new RedisServer(run, "--appendonly", "yes", "--appendfsync", "always")) {
      List<Case> cases = new ArrayList<>();
      for (int connections : run.numbers("connections")) {
        for (Kind kind : EnumSet.range(Kind.SET, Kind.MGET)) {
          Kind single = kind == Kind.GET || kind == Kind.MGET ? Kind.GET : Kind.SET;
          cases.add(
              new Case("", cluster.port, connections, kind, connections + " | " + single.title));
        }
      }
      for (Kind kind : List.of(Kind.TRANSFER, Kind.HOT)) {
        String base = MANY + " | redis: " + kind.title;
        cases.add(new Case("pontoon: ", cluster.port, MANY, kind, base));
        cases.add(new Case("redis: ", redis.port, MANY, kind, base));
      }
      if (before != null) {
        for (Kind kind : List.of(Kind.SET, Kind.EXEC_ONE_SLOT, Kind.GET)) {
          cases.add(
              new Case("before: ", before.port, MANY, kind, MANY + " | before: " + kind.title));
        }
        warmUp(
            run,
            before,
            List.of(
                Kind.SET, Kind.EXEC_ONE_SLOT, Kind.GET, Kind.SET, Kind.EXEC_ONE_SLOT, Kind.GET));
      }
      warmUp(run, cluster, List.of(Kind.values()));
      warmUp(run, cluster, List.of(Kind.MSET, Kind.TRANSFER));
      compare(run, cases.stream().distinct().toList());
    }
  }

  private static void warmUp(Run run, Cluster cluster, List<Kind> kinds) {
    kinds.forEach(
        kind ->
            sample(run, new Case("", cluster.port, MANY, kind, ""), 1.25 * run.decimal("seconds")));
  }

  private static void compare(Run run, List<Case> cases) {
    Rounds rounds = new Rounds();
    for (int round = 1; round <= run.number("rounds"); round++) {
      run.log("round %d of %d".formatted(round, run.number("rounds")));
      cases.forEach(each -> rounds.add(each.name(), sample(run, each, run.decimal("seconds"))));
    }
    run.print(
        "| connections | | requests/s | p50 ms | ÷ single | p99 ms | longest ms | errors |\n"
            + "| --- | --- | --- | --- | --- | --- | --- | --- |");
    for (Case each : cases) {
      String name = each.name();
      double median = rounds.millis(name, 0.5);
      run.print(
          "| %s | %.0f | %.2f | %.2f | %.2f | %.0f | %d |"
              .formatted(
                  name,
                  rounds.rate(name),
                  median,
                  median / rounds.millis(each.base, 0.5),
                  rounds.millis(name, 0.99),
                  rounds.millis(name, 1),
                  rounds.errors(name)));
    }
  }

  private static Sample sample(Run run, Case each, double seconds) {
    int keys = run.number("keys");
    return Load.to(each.port)
        .connections(each.connections)
        .measure(seconds, request -> fill(request, each.kind, keys));
  }

  private static void fill(Load.Request request, Kind kind, int keys) {
    String a = "key:" + request.random.nextInt(keys);
    String b = "key:" + request.random.nextInt(keys);
    String c = "key:" + request.random.nextInt(keys);
    switch (kind) {
      case SET -> request.add("SET", a, VALUE);
      case GET -> request.add("GET", a);
      case MSET -> request.add("MSET", a, VALUE, b, VALUE, c, VALUE);
      case MGET -> request.add("MGET", a, b, c);
      case EXEC -> setAll(request, a, b, c);
      case EXEC_ONE_SLOT -> setAll(request, "{" + a + "}1", "{" + a + "}2", "{" + a + "}3");
      case TRANSFER ->
          request
              .add("MULTI")
              .add("DECRBY", "account:" + a, "7")
              .add("INCRBY", "account:" + b, "7")
              .add("EXEC");
      case HOT -> request.add("MULTI").add("INCR", "hot:a").add("INCR", "hot:b").add("EXEC");
    }
  }

  private static void setAll(Load.Request request, String a, String b, String c) {
    request.add("MULTI").add("SET", a, VALUE).add("SET", b, VALUE).add("SET", c, VALUE).add("EXEC");
  }
}
