package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Comparison;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The workloads that compare {@code SET} and {@code GET} on two servers, or for two users. */
@NullMarked
final class PlainCommands {
  static final Workload AGAINST_REDIS =
      new Workload(
          "against-redis",
          "requests=200000 rounds=3 nodes=3 shards=6 other=",
          """
          SET and GET beside a redis-server that syncs every write
          redis-benchmark has 50 connections, 100,000 keys and 64-byte values. It sends one
          command at a time, and four times as many in pipelines of 16. Processor time is that of
          all server processes. The first round warms up. --other names the launcher of another
          Pontoon build, whose cluster takes the place of redis-server.
          """,
          PlainCommands::againstRedis);

  static final Workload TLS =
      new Workload(
          "tls",
          "requests=1000000 rounds=5 bytes=64 port=0",
          """
          the cost of TLS for clients and peers
          Two clusters get SET and GET in pipelines of 16, with 50 connections and 100,000 keys.
          The first two rounds warm up.
          """,
          PlainCommands::tls);

  static final Workload USERS =
      new Workload(
          "users",
          "requests=1000000 rounds=9",
          """
          the cost of ACL rules and of logins
          A restricted user among 100 and the open default user send SET and GET in pipelines of
          16. Then 1,000 connections at once meet a restarted router, without and with a login.
          """,
          PlainCommands::users);

  private static final int USER_COUNT = 100;
  private static final int CONNECTIONS = 1_000;

  private PlainCommands() {}

  private static void add(
      Comparison comparison,
      RedisBenchmark first,
      RedisBenchmark second,
      int requests,
      int depth,
      String options) {
    for (String command : List.of("set", "get")) {
      String all = "%s -P %d -t %s".formatted(options, depth, command);
      comparison.add(
          command.toUpperCase(Locale.ROOT) + " -P " + depth,
          () -> first.run(requests, all),
          () -> second.run(requests, all));
    }
  }

  private static void againstRedis(Run run) throws Exception {
    String[] shape = {"--nodes", run.text("nodes"), "--shards", run.text("shards")};
    try (Cluster cluster = new Cluster(run, "", shape)) {
      if (run.text("other").isEmpty()) {
        try (RedisServer redis = RedisServer.durable(run)) {
          compare(run, cluster.benchmark(), redis.benchmark(), "Redis");
        }
      } else {
        try (Cluster other = new Cluster(run, Path.of(run.text("other")), "other", "", shape)) {
          compare(run, cluster.benchmark(), other.benchmark(), "the other build");
        }
      }
    }
  }

  private static void compare(Run run, RedisBenchmark ours, RedisBenchmark theirs, String name)
      throws Exception {
    Comparison comparison = new Comparison();
    add(comparison, ours, theirs, 4 * run.number("requests"), 16, RedisBenchmark.STANDARD);
    add(comparison, ours, theirs, run.number("requests"), 1, RedisBenchmark.STANDARD);
    comparison.measure(run, 1, "Pontoon", name);
  }

  private static void tls(Run run) throws Exception {
    int port = run.number("port");
    String plainOptions = "--client-port 0 --port " + port;
    // redis-benchmark never ends if a handshake times out, as it can on a busy machine.
    String secureOptions =
        "--client-port 0 --tls --set tls.handshake-timeout=5m --port " + (port == 0 ? 0 : port + 1);
    Path launcher = Path.of(run.launcher);
    try (Cluster plain = new Cluster(run, launcher, "plain", "", plainOptions.split(" ", -1));
        Cluster secure = new Cluster(run, launcher, "tls", "", secureOptions.split(" ", -1))) {
      Comparison comparison = new Comparison();
      String options = "-c 50 -r 100000 -d " + run.number("bytes");
      add(comparison, secure.benchmark(), plain.benchmark(), run.number("requests"), 16, options);
      comparison.measure(run, 2, "TLS", "plain");
    }
  }

  private static void users(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6")) {
      try (RespConnection connection = RespConnection.open(cluster.port)) {
        for (int user = 1; user <= USER_COUNT; user++) {
          String own = "ACL SETUSER user%1$d on >password%1$d ~cache:%1$d:*".formatted(user);
          String shared = " %R~shared:* ~key:* &news:* +@all -@admin -@dangerous";
          connection.ask((own + shared).split(" ", -1));
        }
      }
      RedisBenchmark restricted =
          new RedisBenchmark("-p " + cluster.port + " --user user50 -a password50", cluster.pids());
      Comparison comparison = new Comparison();
      int requests = run.number("requests");
      add(comparison, restricted, cluster.benchmark(), requests, 16, RedisBenchmark.STANDARD);
      comparison.measure(run, 1, "Restricted user", "default user");
      logins(run, cluster);
    }
  }

  /** Measures logins on a router that has just started and has not verified any password yet. */
  private static void logins(Run run, Cluster cluster) throws Exception {
    cluster.command("kill", "router1");
    cluster.command("restart", "router1");
    Run.require("the router's map", 200, () -> cluster.call("DBSIZE").getFirst().matches("\\d+"));
    RedisBenchmark router =
        new RedisBenchmark("-p " + cluster.port, List.of(cluster.pid("router1")));
    for (String login : List.of("", " --user user7 -a password7")) {
      run.print(
          "%,d connections at once %s a login take %.0f µs each of the router's processor time"
              .formatted(
                  CONNECTIONS,
                  login.isEmpty() ? "without" : "with",
                  router.run(CONNECTIONS, "-c " + CONNECTIONS + login, "PING").micros()));
    }
  }
}
