package io.pontoon.ops.process;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.http.HttpEndpoint;
import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.JmxExport;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.metrics.ProcessMemory;
import io.pontoon.common.metrics.ProcessMeters;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.server.Node;
import io.pontoon.node.server.StartProgress;
import io.pontoon.router.Router;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.auth.Account;
import io.pontoon.router.auth.BasicAuth;
import io.pontoon.router.auth.StartValues;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The things that this command line runs, each behind the same small face. */
public final class Components {
  /** As a port of {@code /metrics}: none. */
  public static final int OFF = -1;

  private Components() {}

  /** Something that listens until it is closed. */
  public interface Running extends AutoCloseable {
    /** The port on which it listens. */
    public int port();

    @Override
    void close();
  }

  /** A node or router that runs. */
  public interface Part extends Running {
    /** What it measures, each of its parts by itself. */
    public List<Metrics> metrics();

    /** Adds the verdict on the cluster's health to its metrics, if it has a router. */
    default void exportHealth() {}

    /** What is missing before it can serve as it should; null when nothing is. Any thread. */
    String unready();

    /** What {@code CONFIG SET} has set for the cluster. Any thread. */
    ClusterSettings settings();

    /** Who may read what it measures. */
    MetricsServer.Readers readers();

    /** What it serves on the HTTP port besides metrics and probes. Called once. */
    default HttpEndpoint.Handler http() {
      return MetricsServer.NO_OTHER_PATHS;
    }

    /** The port for clients that know the slots; 0 when it takes none. */
    default int clientPort() {
      return 0;
    }
  }

  /** {@code door}: null when the node takes no clients and has no start values. */
  record RunningNode(
      Node node, Router door, MetricsServer.Readers readers, Runnable stopJmx, AuditWriter audit)
      implements Part {
    @Override
    public int port() {
      return node.peerPort();
    }

    @Override
    public ClusterSettings settings() {
      ClusterMap map = node.map();
      return map == null ? ClusterSettings.DEFAULTS : map.settings();
    }

    @Override
    public int clientPort() {
      return door == null ? 0 : door.port();
    }

    @Override
    public String unready() {
      return node.isReady() ? null : "it has not caught up with its groups yet";
    }

    @Override
    public List<Metrics> metrics() {
      return metricsOf(node, door);
    }

    @Override
    public void exportHealth() {
      if (door != null) {
        door.exportHealth();
      }
    }

    @Override
    public void close() {
      // While the node gives its groups away, clients are told where they go.
      node.drain();
      if (door != null) {
        door.close();
      }
      node.close();
      NodeReserves.OF_PROCESS.remove(node);
      stopJmx.run();
      audit.close();
    }
  }

  /** {@code router}: in a process of its own. */
  public record RunningRouter(
      Router router, MetricsServer.Readers readers, Runnable stopJmx, AuditWriter audit)
      implements Part {
    @Override
    public int port() {
      return router.port();
    }

    @Override
    public ClusterSettings settings() {
      return router.settings();
    }

    @Override
    public String unready() {
      if (!router.isReady()) {
        return "it has no cluster map, or reaches no node or not every leader";
      }
      return router.isWarmingUp() ? "it is warming up" : null;
    }

    @Override
    public List<Metrics> metrics() {
      return List.of(router.metrics());
    }

    @Override
    public void exportHealth() {
      router.exportHealth();
    }

    @Override
    public HttpEndpoint.Handler http() {
      return router.http();
    }

    @Override
    public void close() {
      router.close();
      stopJmx.run();
      audit.close();
    }
  }

  private record RunningMetrics(MetricsServer server) implements Running {
    @Override
    public int port() {
      return server.port();
    }

    @Override
    public void close() {
      server.close();
    }
  }

  /**
   * A new node founds its cluster on disk before it listens: what is in the way of that is to be
   * found first.
   */
  static void checkPorts(NodeConfig config) throws StartupException {
    String bind = config.get(NodeConfig.NODE_BIND);
    checkPort("node.port", bind, config.get(NodeConfig.NODE_PORT));
    int clients = config.get(NodeConfig.CLIENT_PORT);
    for (int lane = 0; clients > 0 && lane < config.lanes(); lane++) {
      checkPort("client.port", bind, clients + lane);
    }
    checkPort(
        "metrics.port", config.get(NodeConfig.METRICS_BIND), config.get(NodeConfig.METRICS_PORT));
  }

  /** Finds a taken port before anything is started or written. */
  public static void checkPorts(RouterConfig config) throws StartupException {
    String bind = config.get(RouterConfig.BIND);
    checkPort("router.port", bind, config.get(RouterConfig.PORT));
    checkPort("text.port", bind, config.get(RouterConfig.TEXT_PORT));
    checkPort("sentinel.port", bind, config.get(SentinelConfig.PORT));
    checkPort(
        "metrics.port",
        config.get(RouterConfig.METRICS_BIND),
        config.get(RouterConfig.METRICS_PORT));
  }

  private static List<Metrics> metricsOf(Node node, Router door) {
    return door == null ? List.of(node.metrics()) : List.of(node.metrics(), door.metrics());
  }

  /** Returns what stops the export. */
  private static Runnable startJmx(Switch setting, List<Metrics> sources) {
    return setting == Switch.ON ? new JmxExport(sources)::close : () -> {};
  }

  private static void checkPort(String setting, String bind, int port) throws StartupException {
    if (port <= 0) {
      return;
    }
    // The probe does not listen, or a waiting client would connect to it and then be refused.
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(bind, port));
    } catch (IOException taken) {
      String reason = ErrorText.ofBind(taken);
      String remedy =
          reason.contains("in use")
              ? "stop the process that uses the port, or choose another"
              : "choose an address of this machine and a port that this user may bind";
      throw new StartupException(
          setting
              + ": cannot listen on "
              + HostPort.text(bind, port)
              + ": "
              + reason
              + "; "
              + remedy,
          taken);
    }
  }

  private static String unready(List<Part> parts, BooleanSupplier stops) {
    if (stops.getAsBoolean()) {
      return "it is stopping";
    }
    return parts.stream().map(Part::unready).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** {@code onFailure} is told, on any thread, why a node that ran cannot go on. */
  public static RunningNode node(NodeConfig config, Tls tls, Consumer<StartupException> onFailure)
      throws StartupException {
    Router.checkStartValues(config.ofClientPort());
    AuditWriter audit = AuditWriter.start(config.ofClientPort());
    try {
      return node(config, tls, onFailure, audit);
    } catch (StartupException refused) {
      audit.close();
      throw refused;
    }
  }

  private static RunningNode node(
      NodeConfig config, Tls tls, Consumer<StartupException> onFailure, AuditWriter audit)
      throws StartupException {
    // The metrics port opens before the client port, and also without one.
    AuditLog ofMetrics = new AuditLog(config.ofClientPort(), Clock.system());
    audit.add(ofMetrics);
    StartProgress progress = new StartProgress(config.get(NodeConfig.NODE_ID));
    Node node;
    try (LoadingEndpoint _ =
        new LoadingEndpoint(config, progress, loadingReaders(config, progress, ofMetrics))) {
      node = Node.start(config, tls, progress);
    }
    NodeReserves.OF_PROCESS.add(node, config);
    node.onFailure(failure -> onFailure.accept(stopped(config.get(NodeConfig.NODE_ID), failure)));
    try {
      Router door = door(config, tls, node);
      if (door != null) {
        audit.add(door.access().audit());
      }
      Function<String, Account> accounts =
          door != null ? door.access()::account : name -> Account.find(node.map().users(), name);
      return new RunningNode(
          node,
          door,
          readers(config.get(AuthConfig.METRICS_AUTH), accounts, door, ofMetrics),
          startJmx(config.get(NodeConfig.METRICS_JMX), metricsOf(node, door)),
          audit);
    } catch (StartupException refused) {
      NodeReserves.OF_PROCESS.remove(node);
      node.close();
      throw refused;
    }
  }

  /**
   * Configured users that are not in the stored map yet are unknown, so nobody is admitted then.
   */
  static MetricsServer.Readers loadingReaders(
      NodeConfig config, StartProgress progress, AuditLog audit) {
    boolean configured = StartValues.areGiven(config.ofClientPort());
    return readers(
        config.get(AuthConfig.METRICS_AUTH),
        name ->
            progress
                .users()
                .filter(users -> !configured || users.revision() > 0)
                .map(users -> Account.find(users, name))
                .orElse(null),
        null,
        audit);
  }

  /** {@code router} records failed logins; null for a node without a client port. */
  private static MetricsServer.Readers readers(
      Switch auth, Function<String, Account> accounts, Router router, AuditLog audit) {
    return auth == Switch.ON
        ? new BasicAuth(
            accounts,
            router == null ? (_, _) -> {} : router.newLoginFailureRecorder(),
            audit,
            Clock.system())
        : MetricsServer.Readers.ANYBODY;
  }

  private static StartupException stopped(int node, Exception failure) {
    String text = "node " + node + " stopped: " + ErrorText.of(failure);
    return failure instanceof IOException
        ? StartupException.storage(text, failure)
        : new StartupException(text, failure);
  }

  /**
   * A node's own client port is a router in its process that knows the slots' leaders and serves
   * its node's alone, on the threads that own the keys; node and router know nothing of each other.
   * Null when the node is to have none.
   */
  private static Router door(NodeConfig config, Tls tls, Node node) throws StartupException {
    int port = config.get(NodeConfig.CLIENT_PORT);
    RouterConfig shared = config.ofClientPort();
    if (port == 0 && !StartValues.areGiven(shared) && shared.options().isEmpty()) {
      return null;
    }
    int id = config.get(NodeConfig.NODE_ID);
    NodeAddress self =
        new NodeAddress(
            id,
            config.get(NodeConfig.NODE_HOST),
            config.get(NodeConfig.NODE_PORT),
            config.get(NodeConfig.NODE_ZONE));
    Router door =
        Router.onNode(
            OpenFiles.fit(
                shared
                    .with(RouterConfig.BIND, config.get(NodeConfig.NODE_BIND))
                    .with(RouterConfig.PORT, port == 0 ? Router.NO_PORT : port)
                    .with(config.tls())
                    .with(RouterConfig.LOOPS, config.lanes())
                    .with(RouterConfig.WAL_FSYNC, config.get(NodeConfig.WAL_FSYNC))
                    .with(RouterConfig.MEMORY_POLICY, config.get(NodeConfig.MEMORY_POLICY))
                    .with(RouterConfig.CLUSTER_NAME, config.get(NodeConfig.CLUSTER_NAME))
                    .with(RouterConfig.CLUSTER_FORK, config.get(NodeConfig.CLUSTER_FORK))
                    .with(RouterConfig.CLUSTER_NODES, List.of(self))),
            tls,
            id,
            node.loops(),
            node.within(),
            node::withInjectedFaults);
    door.joinAs(node.gossip(), node::members);
    door.backupFiles(
        SavedBackups.in(
            config.get(NodeConfig.BACKUP_DIR),
            config.get(NodeConfig.NODE_BIND),
            door,
            tls.clients()));
    return door;
  }

  public static RunningRouter router(RouterConfig config, Tls tls) throws StartupException {
    AuditWriter audit = AuditWriter.start(config);
    Router router;
    try {
      router = Router.start(OpenFiles.fit(config), tls);
    } catch (StartupException refused) {
      audit.close();
      throw refused;
    }
    audit.add(router.access().audit());
    router.backupFiles(
        SavedBackups.in(
            config.get(RouterConfig.BACKUP_DIR),
            config.get(RouterConfig.BIND),
            router,
            tls.clients()));
    return new RunningRouter(
        router,
        readers(
            config.get(AuthConfig.METRICS_AUTH),
            router.access()::account,
            router,
            router.access().audit()),
        startJmx(config.get(RouterConfig.METRICS_JMX), List.of(router.metrics())),
        audit);
  }

  /**
   * Shows what {@code parts} measure, and the memory of this process, at {@code /metrics}.
   *
   * @param process how the process is called there
   * @param stops whether it is about to end, and should get no new clients
   * @param readyAnyway whether {@code /ready} ignores the parts
   */
  public static Running metrics(
      String bind,
      int port,
      String process,
      List<Part> parts,
      Tls tls,
      BooleanSupplier stops,
      BooleanSupplier readyAnyway)
      throws StartupException {
    List<Metrics> sources = new ArrayList<>();
    for (Part part : parts) {
      part.exportHealth();
      sources.addAll(part.metrics());
    }
    Metrics own =
        new Metrics(MetricName.Of.PROCESS, process).ofCluster(sources.getFirst().cluster());
    ProcessMeters.measure(own, Member.About.ownVersion());
    if (sources.stream().anyMatch(source -> source.sum(MetricName.TIERING_DATA_MAX) > 0)) {
      own.gauge(MetricName.RESIDENT_BYTES, ProcessMemory::anonymousBytes);
    }
    tls.measure(own);
    sources.add(own);
    return new RunningMetrics(
        MetricsServer.start(
                bind,
                port,
                sources,
                () -> unready(readyAnyway.getAsBoolean() ? List.of() : parts, stops),
                parts.getLast().readers(),
                parts.getLast().http())
            .withJsonHealthIf(() -> parts.getLast().settings().isSeedCompatible()));
  }
}
