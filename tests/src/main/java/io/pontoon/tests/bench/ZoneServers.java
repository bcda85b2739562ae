package io.pontoon.tests.bench;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.network.Hosts;
import io.pontoon.tests.network.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Servers in three simulated zones, and a host for the application and its routers. */
@NullMarked
final class ZoneServers implements AutoCloseable {
  static final int ZONES = 3;
  static final int APPLICATION = ZONES + 1;
  static final int ROUTER_PORT = 7000;
  private static final int REDIS_PORT = 6379;
  private static final int REPLY_MILLIS = 10_000;

  final Hosts hosts;

  /** The servers that have been started, as {@code NAME=HOST:PORT}. */
  final List<String> servers = new ArrayList<>();

  private final Run run;

  ZoneServers(Run run) throws IOException {
    this.run = run;
    this.hosts = new Hosts(run.directory.resolve("zones"), APPLICATION, false);
  }

  /** Fails the run if this machine cannot simulate zones. */
  static boolean areAvailable(Run run) {
    String obstacle = Hosts.whyNot();
    if (obstacle != null) {
      run.fail("this workload needs root, gcc and iproute2: " + obstacle);
    }
    return obstacle == null;
  }

  /** Sets the round trip between zones, and puts the application into one of them. */
  void arrange(Duration roundTrip, int applicationZone) throws IOException {
    for (int host : hosts.all()) {
      hosts.linksOf(host, Link.of(roundTrip));
      hosts.syncsTake(host, millis("sync"));
    }
    hosts.link(APPLICATION, applicationZone, Link.of(Duration.ZERO));
  }

  Duration millis(String option) {
    return Duration.ofNanos(Math.round(run.decimal(option) * 1e6));
  }

  /** The router listens at {@code port}, and the nodes at the next one. */
  void startCluster(String name, String launcher, int port) throws Exception {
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

  void startRedis() throws Exception {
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
    try (RespConnection connection = connect(host, port)) {
      return connection.ask(command).lines();
    }
  }

  /** Opens a connection from the application's host. */
  RespConnection connect(String host, int port) {
    Endpoint endpoint = new Endpoint(new HostPort(host, port), Access.OPEN);
    return hosts.on(APPLICATION, () -> endpoint.connect(REPLY_MILLIS));
  }

  @Override
  public void close() throws IOException {
    hosts.close();
  }
}
