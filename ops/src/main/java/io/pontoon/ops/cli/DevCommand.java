package io.pontoon.ops.cli;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.LogConfig;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.archive.run.ArchiverThreads;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Probe;
import io.pontoon.ops.local.Layout;
import io.pontoon.ops.local.Ports;
import io.pontoon.ops.local.ProcessLocation;
import io.pontoon.ops.local.SecretFile;
import io.pontoon.ops.local.Settings;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.process.ClusterLogLevel;
import io.pontoon.ops.process.Components;
import io.pontoon.ops.process.IdleMemory;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.process.ProcessText;
import io.pontoon.ops.process.Shutdown;
import io.pontoon.router.Router;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A whole cluster in one process: every node and the router, talking over loopback as separate
 * processes would.
 */
@Command(
    name = "dev",
    description = "Run a cluster and its router in one process, on disk under DIR.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true)
final class DevCommand implements Callable<Integer> {
  private static final int SENTINEL_PORT = 26_379;

  private static final int READY_TRIES = 600;
  private static final int READY_WAIT_MILLIS = 50;

  @Spec private CommandSpec spec;

  @Option(
      names = {"--port", "--router.port"},
      paramLabel = "P",
      defaultValue = "6379",
      description = "Port for clients; 0 picks a free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes, at the first start (default: 3).")
  private Integer nodes;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Shard groups, at the first start (default: 6).")
  private Integer shards;

  @Option(
      names = "--client-port",
      paramLabel = "P",
      description =
          "Port of node 1 for cluster-aware clients; the other nodes use the following ports. 0:"
              + " none (default: 1001 above --port, or free ones).")
  private Integer clientPort;

  @Option(
      names = {"--data", "--data-dir"},
      paramLabel = "DIR",
      defaultValue = "data",
      description = "The directory for logs and snapshots (default: ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting of nodes and router; --NAME=VALUE does the same.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--tls",
      description = "Use TLS for clients and peers, with a test CA in DIR/tls.")
  private boolean withTls;

  /** Of all nodes and the router. */
  @Option(
      names = "--archive",
      paramLabel = "DIR",
      description =
          "Archive continuously to this directory or URL; unencrypted unless a key file is given.")
  private String archiveUrl;

  @Mixin private ArchiveOptions archive;

  private Tls tls;

  @Override
  public Integer call() throws StartupException {
    PrintWriter out = spec.commandLine().getOut();
    CountRange.check(nodes, shards, port);
    RouterConfig checked = check();
    Logging.toFile(data.resolve("log"));
    Logging.configure(
        checked.get(LogConfig.LEVEL),
        checked.get(LogConfig.RAFT_LEVEL),
        checked.get(LogConfig.FILE));
    Shutdown shutdown = Shutdown.install(out);
    try {
      if (withTls) {
        TestAuthority.turnOn(data, settings);
      }
      if (!checked.tls().has(TlsConfig.SECRET_FILE)) {
        SecretFile.turnOn(data, settings);
      }
      TlsConfig tlsConfig =
          RouterConfig.read(
                  null, ProcessText.environment(), new Settings(settings).of(RouterConfig.SCHEMA))
              .tls();
      tls = Tls.open(tlsConfig).watch();
      int routerPort = start(shutdown, out);
      awaitReady(shutdown, routerPort);
      if (archiveUrl != null) {
        startArchiver(shutdown, routerPort, out);
      }
      out.println(
          "ready: redis-cli -p "
              + routerPort
              + TestAuthority.redisCliFlags(tlsConfig)
              + "   (data and log in "
              + data
              + ", Ctrl-C stops)");
      out.flush();
    } catch (StartupException e) {
      shutdown.closeAll();
      throw e;
    }
    IdleMemory.start();
    shutdown.serveUntilAsked();
    return 0;
  }

  /** Rejects wrong settings and taken ports before anything is written. */
  private RouterConfig check() throws StartupException {
    Settings given = new Settings(settings);
    given.check();
    Map<String, String> flags = given.of(RouterConfig.SCHEMA);
    flags.put(RouterConfig.PORT.name(), Integer.toString(port));
    RouterConfig config = RouterConfig.readUnchecked(ProcessText.environment(), flags);
    Components.checkPorts(config);
    return config;
  }

  private void addDefaultPorts(Map<String, String> flags) {
    // One /metrics for all: on a free port, unless another was asked for.
    if (!ProcessText.environment().containsKey(RouterConfig.METRICS_PORT.environment())) {
      flags.putIfAbsent(RouterConfig.METRICS_PORT.name(), "0");
    }
    if (!ProcessText.environment().containsKey(SentinelConfig.PORT.environment())) {
      flags.putIfAbsent(
          SentinelConfig.PORT.name(), Integer.toString(port == 6379 ? ifFree(SENTINEL_PORT) : 0));
    }
  }

  /** Returns 0, which picks any port, if this one is taken. */
  private static int ifFree(int wanted) {
    try (ServerSocket probe = new ServerSocket(wanted, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException taken) {
      return 0;
    }
  }

  /** Redisson refuses to start with fewer than two Sentinels. */
  private static void addSecondSentinel(Router router, String masterName, PrintWriter out)
      throws StartupException {
    int first = router.sentinelPort();
    int second = router.addSentinelPort(first == SENTINEL_PORT ? ifFree(first + 1) : 0);
    out.printf("sentinel: port %d, master name %s%n", first, masterName);
    out.printf("second Sentinel: port %d%n", second);
  }

  private int start(Shutdown shutdown, PrintWriter out) throws StartupException {
    Ports ports = new Ports();
    // The nodes share one heap and one set of processors, so more groups would gain nothing.
    Layout layout = Layout.open(data, nodes, shards, false, ProcessLocation.LOOPBACK, ports);
    Settings given = new Settings(settings);
    List<Integer> doors = ports.ofClients(layout.nodes().size(), given.lanes(), port, clientPort);
    out.println("cluster-aware clients: " + doorText(doors));
    List<Components.Part> parts = new ArrayList<>();
    for (NodeAddress node : layout.nodes()) {
      Map<String, String> flags = given.of(NodeConfig.SCHEMA);
      flags.put(NodeConfig.NODE_ID.name(), Integer.toString(node.id()));
      flags.put(NodeConfig.NODE_PORT.name(), Integer.toString(node.port()));
      flags.put(NodeConfig.DATA_DIR.name(), data.resolve("node" + node.id()).toString());
      if (!ProcessText.environment().containsKey(NodeConfig.FAULT_COMMAND.environment())) {
        flags.putIfAbsent(NodeConfig.FAULT_COMMAND.name(), "on");
      }
      flags.putIfAbsent(NodeConfig.CLIENT_PORT.name(), doors.removeFirst().toString());
      NodeConfig config =
          NodeConfig.read(data.resolve(Layout.FILE), ProcessText.environment(), flags);
      NodeConfig fitting = MemoryFit.fit(config, layout.nodes().size());
      parts.add(shutdown.closing(Components.node(fitting, tls, shutdown::fail)));
    }
    Map<String, String> flags = given.of(RouterConfig.SCHEMA);
    flags.put(RouterConfig.PORT.name(), Integer.toString(port));
    flags.put(
        RouterConfig.CLUSTER_NODES.name(),
        layout.nodes().stream().map(NodeAddress::toString).collect(Collectors.joining(",")));
    addDefaultPorts(flags);
    RouterConfig config = RouterConfig.read(null, ProcessText.environment(), flags);
    Components.RunningRouter router = shutdown.closing(Components.router(config, tls));
    if (router.router().sentinelPort() != 0) {
      addSecondSentinel(router.router(), config.get(SentinelConfig.MASTER_NAME), out);
    }
    parts.add(router);
    ClusterLogLevel.follow(router::settings);
    if (config.get(RouterConfig.METRICS_PORT) != Components.OFF) {
      String bind = config.get(RouterConfig.METRICS_BIND);
      int metricsPort = config.get(RouterConfig.METRICS_PORT);
      int found =
          shutdown
              .closing(
                  Components.metrics(
                      bind, metricsPort, "dev", parts, tls, shutdown::isAsked, () -> false))
              .port();
      out.println("metrics: http://" + HostPort.text(bind, found) + "/metrics");
      out.println(
          "console: "
              + (tls.clients() == null ? "http://" : "https://")
              + HostPort.text(bind, found)
              + "/");
    }
    return router.port();
  }

  private Access access() {
    return Access.fromEnvironment(
        ProcessText.environment(), tls.clients() == null ? null : tls.clients().self());
  }

  /** Waits for the first base, so that every write after the ready line can be restored. */
  private void startArchiver(Shutdown shutdown, int routerPort, PrintWriter out)
      throws StartupException {
    ObjectStore store = archive.open(archiveUrl);
    Sealer sealer =
        archive.config().has(ArchiveConfig.KEY_FILE) ? archive.writer() : Sealer.unencrypted();
    Endpoint router = new Endpoint(new HostPort("127.0.0.1", routerPort), access());
    Consumer<String> events = line -> out.printf("archive: %s%n", line).flush();
    ArchiverThreads archiver =
        ArchiveCommand.start(
            router,
            store,
            sealer,
            archive.config(),
            events,
            shutdown,
            () -> {},
            failure -> out.println(failure.getMessage()));
    boolean waits = true;
    for (int i = 0; waits && i < READY_TRIES; i++) {
      waits = !archiver.isRestorable() && !shutdown.askedWithin(READY_WAIT_MILLIS);
    }
  }

  private static String doorText(List<Integer> doors) {
    return doors.getFirst() == 0
        ? "none"
        : "ports " + doors.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private void awaitReady(Shutdown shutdown, int clientPort) throws StartupException {
    Access access = access();
    for (int i = 0; i < READY_TRIES; i++) {
      if (Probe.isReady(new InetSocketAddress("127.0.0.1", clientPort), access)) {
        return;
      }
      if (shutdown.askedWithin(READY_WAIT_MILLIS)) {
        throw new StartupException("stopped before it was ready");
      }
    }
    throw new StartupException(
        "not every group has elected a leader within "
            + READY_TRIES * READY_WAIT_MILLIS / 1000
            + " s");
  }
}
