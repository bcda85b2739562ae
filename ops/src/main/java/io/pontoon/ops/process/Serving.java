package io.pontoon.ops.process;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.LogConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.kubernetes.MachineZone;
import io.pontoon.ops.kubernetes.Pod;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** One process that serves until it is told to stop: a node or a router. */
public enum Serving {
  NODE("node", NodeConfig.SCHEMA) {
    @Override
    Started start(
        Path file, Map<String, String> environment, Map<String, String> flags, Shutdown shutdown)
        throws StartupException {
      Pod pod = null;
      if (flags.remove(STATEFUL_SET) != null) {
        pod = Pod.of(environment.getOrDefault("HOSTNAME", ""), environment);
        flags.put(NodeConfig.NODE_ID.name(), Integer.toString(pod.ordinal() + 1));
      }
      NodeConfig given =
          NodeConfig.read(
              file, MachineZone.addTo(environment, NodeConfig.NODE_ZONE.environment()), flags);
      Logging.configure(
          given.get(LogConfig.LEVEL), given.get(LogConfig.RAFT_LEVEL), given.get(LogConfig.FILE));
      NodeConfig config =
          MemoryFit.fit(
              pod == null ? given : FounderSeeds.complete(given, pod::wanted),
              MemoryFit.localNodes(environment));
      PresetWarning.of(config).ifPresent(PresetWarning::log);
      Tls tls = Tls.open(config.tls()).watch();
      Components.checkPorts(config);
      NodeDeparture.wipeIfLeft(config.get(NodeConfig.DATA_DIR));
      AtomicBoolean loading = new AtomicBoolean(true);
      IdleMemory.start(loading::get);
      Components.RunningNode node = shutdown.closing(Components.node(config, tls, shutdown::fail));
      NodeDeparture departure = new NodeDeparture(config, tls, node.node(), pod, shutdown);
      departure.stayIfLeaving();
      loading.set(false);
      return new Started(
          node,
          tls,
          config.get(NodeConfig.METRICS_BIND),
          config.get(NodeConfig.METRICS_PORT),
          departure::await,
          pod == null ? () -> false : RolloutRepair.watch(pod, node.node()::isReady, shutdown));
    }
  },

  ROUTER("router", RouterConfig.SCHEMA) {
    @Override
    Started start(
        Path file, Map<String, String> environment, Map<String, String> flags, Shutdown shutdown)
        throws StartupException {
      RouterConfig config =
          RouterConfig.read(
              file, MachineZone.addTo(environment, RouterConfig.ZONE.environment()), flags);
      Components.checkPorts(config);
      Logging.configure(
          config.get(LogConfig.LEVEL),
          config.get(LogConfig.RAFT_LEVEL),
          config.get(LogConfig.FILE));
      Tls tls = Tls.open(config.tls()).watch();
      Components.RunningRouter router = shutdown.closing(Components.router(config, tls));
      router.router().warmUp();
      return new Started(
          router,
          tls,
          config.get(RouterConfig.METRICS_BIND),
          config.get(RouterConfig.METRICS_PORT),
          () -> {
            LockSupport.parkNanos(config.get(RouterConfig.STOP_DELAY) * 1_000_000L);
            router.router().drain(config.get(RouterConfig.STOP_WAIT));
          },
          () -> false);
    }
  };

  /**
   * Something that runs, and where its settings want its metrics.
   *
   * @param departure what it does when it is asked to stop, before it closes
   * @param readyAnyway whether {@code /ready} succeeds although it is not ready
   */
  record Started(
      Components.Part part,
      Tls tls,
      String metricsBind,
      int metricsPort,
      Runnable departure,
      BooleanSupplier readyAnyway) {}

  /** A flag of nodes that is no setting: it says where others come from. */
  public static final String STATEFUL_SET = "--stateful-set";

  private final String title;
  private final Schema schema;

  Serving(String title, Schema schema) {
    this.title = title;
    this.schema = schema;
  }

  /** Starts what the settings describe. */
  abstract Started start(
      Path file, Map<String, String> environment, Map<String, String> flags, Shutdown shutdown)
      throws StartupException;

  /** As the command line calls it. */
  public String title() {
    return title;
  }

  public Schema schema() {
    return schema;
  }

  /**
   * Returns when it was told to stop, and has.
   *
   * @param file settings in YAML, or null
   * @param flags settings by their names, and perhaps {@link #STATEFUL_SET}
   */
  public void serve(Path file, Map<String, String> flags, PrintWriter out) throws StartupException {
    Logging.toConsole();
    Shutdown shutdown = Shutdown.install(out);
    Started started;
    try {
      started = start(file, ProcessText.environment(), flags, shutdown);
      ClusterLogLevel.follow(started.part::settings);
      out.println(title + " listens on port " + started.part.port());
      if (started.part.clientPort() != 0) {
        out.println("cluster-aware clients: port " + started.part.clientPort());
      }
      if (started.metricsPort != Components.OFF) {
        Components.Running metrics =
            shutdown.closing(
                Components.metrics(
                    started.metricsBind,
                    started.metricsPort,
                    title + started.part.metrics().getFirst().id(),
                    List.of(started.part),
                    started.tls,
                    shutdown::isAsked,
                    started.readyAnyway));
        out.println(
            "metrics: http://" + HostPort.text(started.metricsBind, metrics.port()) + "/metrics");
      }
      out.flush();
    } catch (StartupException e) {
      shutdown.closeAll();
      throw e;
    }
    shutdown.serveUntilAsked(started.departure);
  }
}
