package io.pontoon.tests.bench;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.network.Hosts;
import io.pontoon.tests.network.Link;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The workload {@code zones}, whose client is {@code tests/apps/bench/zones.mjs}. */
@NullMarked
final class Zones {
  static final Workload WORKLOAD =
      new Workload(
          "zones",
          "rows= from=other shards=1 leaders=auto before= rounds=3 seconds=2 warm-up=60 delay=2"
              + " sync=2 redis=redis-server",
          """
          the seven applications in three zones, against a Redis with two durable replicas
          Needs root, gcc, iproute2, and npm install in tests/apps. Zones are --delay ms of round trip
          apart, and each sync takes --sync ms; both are simulated. Redis syncs every write, and does
          not wait for its replicas, except in the row waitaof. Its primary and Pontoon's leaders are in
          the first zone, unless --leaders is "spread". The application and the router are in that zone
          if --from is "leader", and in the second if it is "other". --before names another built
          checkout to measure too. Each ratio is the median of --rounds alternating rounds.
          """,
          Zones::measure);

  private static final int ZONES = 3;
  private static final int APPLICATION = ZONES + 1;
  private static final int REDIS_PORT = 6379;
  private static final int REPLY_MILLIS = 10_000;

  private final Run run;
  private final Hosts hosts;

  /** The arguments of the client, {@code NAME=HOST:PORT}. */
  private final List<String> servers = new ArrayList<>();

  private Zones(Run run, Hosts hosts) {
    this.run = run;
    this.hosts = hosts;
  }

  private static void measure(Run run) throws Exception {
    Path apps = Path.of(run.launcher, "../../tests/apps").normalize();
    String obstacle = Hosts.whyNot();
    if (obstacle != null) {
      run.fail("this workload needs root, gcc and iproute2: " + obstacle);
    } else if (!Files.exists(apps.resolve("node_modules/bullmq"))) {
      run.fail("BullMQ is missing: run npm install --no-package-lock in " + apps);
    } else if (!List.of("leader", "other").contains(run.text("from"))) {
      run.fail("--from must be leader or other");
    } else {
      try (Hosts hosts = new Hosts(run.directory.resolve("zones"), APPLICATION, false)) {
        new Zones(run, hosts).compare(apps.resolve("bench/zones.mjs"));
      }
    }
  }

  private void compare(Path client) throws Exception {
    Link between = Link.of(millis("delay"));
    for (int host : hosts.all()) {
      hosts.linksOf(host, between);
      hosts.syncsTake(host, millis("sync"));
    }
    hosts.link(APPLICATION, run.text("from").equals("leader") ? 1 : 2, Link.of(Duration.ZERO));
    startCluster("Pontoon", run.launcher, 7000);
    if (!run.text("before").isEmpty()) {
      startCluster("before", Path.of(run.text("before"), "ops", "pontoon").toString(), 7100);
    }
    startRedis();

    List<String> command = new ArrayList<>(List.of("node", client.toString()));
    for (String option : List.of("rows", "rounds", "seconds", "warm-up")) {
      command.add("--" + option + "=" + run.text(option));
    }
    command.addAll(servers);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    Process process = hosts.on(APPLICATION, builder::start);
    process.inputReader(StandardCharsets.UTF_8).lines().forEach(run::print);
    if (process.waitFor() != 0) {
      run.fail("the client has reported errors");
    }
    hosts.requireAlive();
  }

  private Duration millis(String option) {
    return Duration.ofNanos(Math.round(run.decimal(option) * 1e6));
  }

  /** The router listens at {@code port}, and the nodes at the next one. */
  private void startCluster(String name, String launcher, int port) throws Exception {
    String founders = "--cluster.nodes=1@db1:%1$s,2@db2:%1$s,3@db3:%1$s".formatted(port + 1);
    for (int host = 1; host <= ZONES; host++) {
      List<String> command = new ArrayList<>(List.of(launcher, "node", founders));
      command.add("--data-dir=" + hosts.home(name + host).resolve("data"));
      command.addAll(List.of("--node.id=" + host, "--node.host=" + Hosts.name(host)));
      command.addAll(List.of("--node.bind=0.0.0.0", "--node.port=" + (port + 1)));
      command.addAll(List.of("--node.zone=z" + host, "--metrics.port=" + (port + 2)));
      command.addAll(List.of("--memory.max=1gb", "--cluster.shards=" + run.number("shards")));
      command.add("--placement.leaders=" + run.text("leaders"));
      for (int i = 1; i < run.settings.size(); i += 2) {
        command.add("--" + run.settings.get(i));
      }
      hosts.start(name + host, host, command, Map.of("PONTOON_NO_BUILD", "1"));
    }
    Path settings = hosts.home(name + "-router").resolve("router.yaml");
    Files.writeString(settings, "router.port: %s\nmetrics.port: %s\n".formatted(port, port + 2));
    hosts.start(
        name + "-router",
        APPLICATION,
        List.of(launcher, "router", founders, "--config=" + settings),
        Map.of("PONTOON_NO_BUILD", "1"));
    await(name + " to serve", "127.0.0.1", port, "^0$", "DBSIZE");
    if (!run.text("leaders").equals("spread")) {
      await("the leader zone", "127.0.0.1", port, "OK", "CONFIG", "SET", "leader-zone", "z1");
      Run.require("leaders in the first zone", 500, () -> leadsFromFirstZone(port));
    }
    servers.add(name + "=127.0.0.1:" + port);
  }

  private boolean leadsFromFirstZone(int port) {
    List<List<String>> rows =
        ask("127.0.0.1", port, "SHARDS").stream()
            .map(row -> List.of(row.strip().split(" +")))
            .toList();
    int column = rows.getFirst().indexOf("LEADER");
    return rows.stream()
        .filter(row -> row.getFirst().matches("\\d+"))
        .allMatch(row -> row.get(column).replaceAll("\\D", "").equals("1"));
  }

  private void startRedis() throws Exception {
    for (int host = 1; host <= ZONES; host++) {
      String replica = host == 1 ? "" : "replicaof db1 " + REDIS_PORT + "\n";
      Path settings = hosts.home("redis" + host).resolve("redis.conf");
      Files.writeString(
          settings,
          """
          protected-mode no
          save ""
          appendonly yes
          appendfsync always
          repl-diskless-sync-delay 0
          set-proc-title no
          """
              + replica);
      hosts.start("redis" + host, host, List.of(run.text("redis"), settings.toString()), Map.of());
    }
    String online = "(?s)state=online.*state=online";
    await("Redis's replicas", hosts.address(1), REDIS_PORT, online, "INFO", "replication");
    servers.add("redis=" + hosts.address(1) + ":" + REDIS_PORT);
  }

  /** Repeats a command until its reply contains a match of {@code pattern}. */
  private void await(String what, String host, int port, String pattern, String... command)
      throws Exception {
    Run.require(
        what,
        200,
        () -> {
          hosts.requireAlive();
          try {
            return Pattern.compile(pattern)
                .matcher(String.join("\n", ask(host, port, command)))
                .find();
          } catch (ServerException notYet) {
            return false;
          }
        });
  }

  private List<String> ask(String host, int port, String... command) {
    Endpoint endpoint = new Endpoint(new HostPort(host, port), Access.OPEN);
    try (RespConnection connection = hosts.on(APPLICATION, () -> endpoint.connect(REPLY_MILLIS))) {
      return connection.ask(command).lines();
    }
  }
}
