package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.ops.local.ClusterChanges;
import io.pontoon.ops.local.LocalCluster;
import io.pontoon.ops.local.LocalProcess;
import io.pontoon.ops.local.Settings;
import io.pontoon.ops.local.TestAuthority;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * A cluster of real processes on this machine: what fault tests drive, and what a person plays
 * with.
 */
@Command(
    name = "cluster",
    description = "Run nodes and routers as separate processes on this machine.",
    mixinStandardHelpOptions = true,
    footer = {"", "If the cluster requires a password, set PONTOON_USER and PONTOON_PASSWORD."})
final class ClusterCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = "cluster",
      scope = ScopeType.INHERIT,
      description = "The cluster's directory (default: ./${DEFAULT-VALUE}).")
  private Path dir;

  @Override
  public void run() {
    spec.commandLine().usage(out());
  }

  @Command(
      description = "Start all stopped processes and wait until the cluster is ready.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int start(
      @Option(
              names = "--nodes",
              paramLabel = "N",
              description = "Nodes, at the first start (default: 3).")
          Integer nodes,
      @Option(
              names = "--shards",
              paramLabel = "N",
              description =
                  "Shard groups, at the first start (default: 1, then as many as load and size"
                      + " need).")
          Integer shards,
      @Option(
              names = "--routers",
              paramLabel = "N",
              description = "Routers, at the first start (default: 1).")
          Integer routers,
      @Option(
              names = "--port",
              paramLabel = "P",
              description =
                  "Port of router1, at the first start; 0 picks a free one (default: 6379).")
          Integer port,
      @Option(
              names = "--client-port",
              paramLabel = "P",
              description =
                  "Port of node1 for cluster-aware clients, at the first start; the other nodes use"
                      + " the following ports. 0: none (default: 1001 above the router's, or free"
                      + " ones).")
          Integer clientPort,
      @Option(
              names = "--tls",
              description = "Use TLS with a test CA in DIR/tls, at the first start.")
          boolean tls,
      @Option(
              names = "--configure-only",
              description = "Write the settings files of a new cluster, and start nothing.")
          boolean configureOnly,
      @Option(
              names = "--set",
              paramLabel = "NAME=VALUE",
              description =
                  "A setting of nodes and routers, at the first start; --NAME=VALUE does the same.")
          Map<String, String> settings)
      throws StartupException {
    CountRange.check(nodes, shards, port);
    CountRange.check("--routers", routers, 1, 64);
    CountRange.check("--client-port", clientPort, 0, 65_535);
    Map<String, String> given = settings == null ? new LinkedHashMap<>() : settings;
    new Settings(given).check();
    var wanted = new LocalCluster.Wanted(nodes, shards, routers, port, clientPort, given);
    return start(wanted, tls, configureOnly);
  }

  private int start(LocalCluster.Wanted wanted, boolean tls, boolean configureOnly)
      throws StartupException {
    if (tls) {
      TestAuthority.turnOn(home(), wanted.settings());
    }
    LocalCluster cluster = LocalCluster.openOrCreate(home(), wanted);
    if (tls && !cluster.routers().getFirst().tls().has(TlsConfig.PEERS_CERT)) {
      throw new StartupException(
          home() + " holds a cluster without TLS; ops/docs/security.md says how to turn it on");
    }
    if (configureOnly) {
      out().println("the settings files are in " + home());
      return 0;
    }
    cluster.start();
    if (!cluster.doors().isEmpty()) {
      out().println(cluster.doors());
    }
    out().println("ready: " + cluster.redisCli());
    return 0;
  }

  @Command(description = "Stop the cluster and keep its data.", mixinStandardHelpOptions = true)
  int stop() throws StartupException {
    LocalCluster.open(home()).stop();
    out().println("stopped");
    return 0;
  }

  @Command(description = "Show the state of each process.", mixinStandardHelpOptions = true)
  int status() throws StartupException {
    LocalCluster.open(home()).status(out());
    return 0;
  }

  @Command(
      description = "Restart a node or router, and wait until it listens.",
      mixinStandardHelpOptions = true)
  int restart(
      @Parameters(paramLabel = "NAME", description = "node1, node2, …, router1, …") String name)
      throws StartupException {
    LocalProcess process = LocalCluster.open(home()).process(name);
    process.stop();
    process.start();
    process.awaitListening();
    out().println(name + " runs");
    return 0;
  }

  @Command(description = "Send SIGKILL to a node or router.", mixinStandardHelpOptions = true)
  int kill(@Parameters(paramLabel = "NAME", description = "node1, …, router1, …") String name)
      throws StartupException {
    return signal("KILL", name);
  }

  @Command(description = "Send SIGSTOP to a node or router.", mixinStandardHelpOptions = true)
  int pause(@Parameters(paramLabel = "NAME", description = "node1, …, router1, …") String name)
      throws StartupException {
    return signal("STOP", name);
  }

  @Command(description = "Send SIGCONT to a node or router.", mixinStandardHelpOptions = true)
  int resume(@Parameters(paramLabel = "NAME", description = "node1, …, router1, …") String name)
      throws StartupException {
    return signal("CONT", name);
  }

  /** The launcher has a faster path for the three signals, without a JVM. */
  private int signal(String signal, String name) throws StartupException {
    LocalProcess.signal(signal, List.of(LocalCluster.open(home()).process(name)));
    return 0;
  }

  @Command(description = "Add a node to the running cluster.", mixinStandardHelpOptions = true)
  int add(
      @Option(names = "--zone", paramLabel = "Z", description = "Its failure zone.") String zone)
      throws StartupException {
    changes().add(zone);
    return 0;
  }

  @Command(
      description = "Move all replicas off a node, and wait until it is empty.",
      mixinStandardHelpOptions = true)
  int decommission(@Parameters(paramLabel = "NODE", description = "node1, …") String name)
      throws StartupException {
    changes().decommission(name);
    return 0;
  }

  @Command(
      description = "Remove an empty node from the cluster and stop it.",
      mixinStandardHelpOptions = true)
  int remove(@Parameters(paramLabel = "NODE", description = "node1, …") String name)
      throws StartupException {
    changes().remove(name);
    return 0;
  }

  @Command(
      name = "rolling-restart",
      description = "Restart the nodes one at a time, waiting for each to catch up.",
      mixinStandardHelpOptions = true)
  int rollingRestart() throws StartupException {
    changes().rollingRestart();
    return 0;
  }

  private ClusterChanges changes() throws StartupException {
    return new ClusterChanges(LocalCluster.open(home()), out());
  }

  private Path home() {
    return dir.toAbsolutePath().normalize();
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
