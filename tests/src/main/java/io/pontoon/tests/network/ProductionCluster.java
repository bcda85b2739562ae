package io.pontoon.tests.network;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.HealthReport;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.verify.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster on {@link Hosts}, with the TLS, passwords and settings of the production guide. Each
 * host has a node, and the first host of each zone a router. Clients run on their router's host, so
 * a fault of the network never separates them from it.
 */
@NullMarked
public final class ProductionCluster implements AutoCloseable {
  private static final Duration START_WITHIN = Duration.ofMinutes(5);
  private static final int REPLY_MILLIS = 30_000;
  private static final long POLL_NANOS = 100_000_000;

  /** Leaders have settled when they stay for this long; a first leader hands over after 5 s. */
  private static final long SETTLED_NANOS = 7_000_000_000L;

  /** These warnings stay for minutes after their cause has ended. */
  private static final Pattern ABOUT_THE_PAST =
      Pattern.compile("^warning (Elections|Slow|WritesUnknown):");

  private final Setup setup;
  private final Hosts hosts;
  private final Access admin;
  private final Access app;

  /** Starts a cluster of the build that {@code launcher} runs, and waits until it has settled. */
  public static ProductionCluster start(Path launcher, Path directory, Setup setup)
      throws IOException {
    Hosts hosts = new Hosts(directory, setup.nodes(), setup.isIpv6());
    try {
      ProductionCluster cluster = new ProductionCluster(launcher, hosts, setup);
      cluster.awaitSettled();
      return cluster;
    } catch (IOException | RuntimeException e) {
      hosts.close();
      throw e;
    }
  }

  private ProductionCluster(Path launcher, Hosts hosts, Setup setup) throws IOException {
    this.setup = setup;
    this.hosts = hosts;
    heal();

    Path keys = hosts.home("keys");
    TlsClient tls = createCertificates(launcher, keys);
    admin = new Access(tls, "default", UUID.randomUUID().toString());
    app = new Access(tls, "app", UUID.randomUUID().toString());
    Files.writeString(
        keys.resolve("users.acl"), GuideFiles.users(admin.password(), app.password()));

    GuideFiles files = new GuideFiles(setup, keys);
    for (int host : hosts.all()) {
      launch(launcher, "node", host, files.node(host, hosts.home("node" + host).resolve("data")));
    }
    for (int host : routers()) {
      launch(launcher, "router", host, files.router());
    }
  }

  private TlsClient createCertificates(Path launcher, Path keys) throws IOException {
    List<String> command = new ArrayList<>(List.of("env", "PONTOON_NO_BUILD=1"));
    command.addAll(List.of(launcher.toString(), "certs", keys.toString()));
    hosts.all().forEach(host -> command.addAll(List.of("--host", Hosts.name(host))));
    Commands.run(command);
    try (InputStream in = Files.newInputStream(keys.resolve("ca.crt"))) {
      X509Certificate authority =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return TlsClient.of(List.of(authority), null, Hosts.name(1));
    } catch (CertificateException e) {
      throw new IOException("cannot read the cluster's CA", e);
    }
  }

  private void launch(Path launcher, String role, int host, String settings) throws IOException {
    Path file = Files.writeString(hosts.home(role + host).resolve(role + ".yaml"), settings);
    hosts.start(
        role + host,
        host,
        List.of(launcher.toAbsolutePath().toString(), role, "--config", file.toString()),
        Map.of("PONTOON_NO_BUILD", "1"));
  }

  public Hosts hosts() {
    return hosts;
  }

  public Setup setup() {
    return setup;
  }

  /** The hosts that have a router. */
  public List<Integer> routers() {
    return hosts.all().stream()
        .filter(host -> host == 1 || setup.zone(host) != setup.zone(host - 1))
        .toList();
  }

  /** The hosts with a router in other zones than that of {@code host}. */
  public List<Integer> routersApartFrom(int host) {
    return routers().stream().filter(each -> setup.zone(each) != setup.zone(host)).toList();
  }

  /** Cuts off every host in the zone of {@code host}. */
  public void loseZoneOf(int host) throws IOException {
    for (int each : hosts.all()) {
      if (setup.zone(each) == setup.zone(host)) {
        hosts.linksOf(each, Link.CUT);
      }
    }
  }

  /** Gives all links and disks the properties of the setup again. */
  public void heal() throws IOException {
    for (int host : hosts.all()) {
      hosts.linksOf(host, setup.link());
      hosts.syncsTake(host, setup.sync());
    }
  }

  /** Connects to a host's router as the user {@code app}. */
  public RespConnection connect(int router) {
    return connect(router, app);
  }

  public RespConnection connectAsAdmin(int router) {
    return connect(router, admin);
  }

  private RespConnection connect(int router, Access access) {
    Endpoint endpoint =
        new Endpoint(new HostPort(hosts.address(router), GuideFiles.CLIENT_PORT), access);
    return hosts.on(router, () -> endpoint.connect(REPLY_MILLIS));
  }

  /** Sends a command as the administrator, and returns its reply's lines; throws for an error. */
  public List<String> ask(int router, String... command) {
    try (RespConnection connection = connectAsAdmin(router)) {
      return connection.ask(command).lines();
    }
  }

  public HealthReport verdict(int router) {
    return HealthReport.read(ask(router, "INFO", "health"));
  }

  /** The leading node of each group with keys, as a router knows it; 0 if it knows none. */
  public SortedMap<Integer, Integer> leaders(int router) {
    List<List<String>> rows =
        ask(router, "SHARDS").stream().map(row -> List.of(row.strip().split(" +"))).toList();
    int column = rows.getFirst().indexOf("LEADER");
    SortedMap<Integer, Integer> leaders = new TreeMap<>();
    for (List<String> row : rows) {
      if (row.getFirst().matches("\\d+")) {
        leaders.put(
            Integer.valueOf(row.getFirst()),
            Integer.valueOf("0" + row.get(column).replaceAll("\\D", "")));
      }
    }
    return leaders;
  }

  /** The node that leads the first group with keys. */
  public int leader(int router) {
    return leaders(router).firstEntry().getValue();
  }

  /** The sum of all groups' Raft terms, which every election and handover raises. */
  public long terms(int router) {
    List<Integer> groups = new ArrayList<>(leaders(router).keySet());
    groups.add(0);
    long sum = 0;
    for (int group : groups) {
      String status = ask(router, "RAFT", "RAFT_STATUS", Integer.toString(group)).getFirst();
      sum += Long.parseLong(status.replaceAll(".*TERM:(\\d+).*", "$1"));
    }
    return sum;
  }

  /** One key of each group; all begin with {@code prefix}. */
  public List<String> keyOfEachGroup(String prefix) {
    int groups = leaders(1).size();
    Map<String, String> keys = new TreeMap<>();
    try (RespConnection connection = connectAsAdmin(1)) {
      for (int number = 0; keys.size() < groups; number++) {
        if (number == 1_000 * groups) {
          throw new IllegalStateException("only these groups have slots: " + keys.keySet());
        }
        List<String> route = connection.ask("ROUTE", prefix + number).lines();
        keys.putIfAbsent(route.get(route.indexOf("group") + 1), prefix + number);
      }
    }
    return List.copyOf(keys.values());
  }

  /** Waits until every router has found the cluster healthy, with the same leaders, for a while. */
  public void awaitSettled() throws IOException {
    long deadline = System.nanoTime() + START_WITHIN.toNanos();
    String state = "";
    for (long since = System.nanoTime(); System.nanoTime() - since < SETTLED_NANOS; ) {
      hosts.requireAlive();
      if (System.nanoTime() > deadline) {
        throw new IOException("the cluster has not settled: " + state);
      }
      LockSupport.parkNanos(5 * POLL_NANOS);
      String before = state;
      state = state();
      if (!state.equals(before) || !state.startsWith("ok ")) {
        since = System.nanoTime();
      }
    }
  }

  private String state() {
    try {
      for (int router : routers()) {
        HealthReport verdict = verdict(router);
        if (verdict.isDown()
            || !verdict.problems().stream().allMatch(ABOUT_THE_PAST.asPredicate())) {
          return "router" + router + " reports " + verdict.text();
        }
      }
      return "ok " + leaders(1);
    } catch (ServerException e) {
      return e.toString();
    }
  }

  /** Polls a condition, for which a router's error means "not yet". Returns whether it held. */
  public boolean await(Duration limit, BooleanSupplier condition) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    do {
      hosts.requireAlive();
      if (holds(condition)) {
        return true;
      }
      LockSupport.parkNanos(POLL_NANOS);
    } while (System.nanoTime() < deadline);
    return false;
  }

  private static boolean holds(BooleanSupplier condition) {
    try {
      return condition.getAsBoolean();
    } catch (ServerException unanswered) {
      return false;
    }
  }

  /** Ends all processes, and throws if one of them had ended by itself. */
  @Override
  public void close() throws IOException {
    try (hosts) {
      hosts.requireAlive();
    }
  }
}
