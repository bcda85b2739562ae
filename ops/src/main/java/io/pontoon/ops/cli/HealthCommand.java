package io.pontoon.ops.cli;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.HealthReport;
import io.pontoon.ops.client.Probe;
import io.pontoon.ops.client.Replication;
import io.pontoon.ops.client.RouterClient;
import io.pontoon.ops.kubernetes.PodCensus;
import io.pontoon.ops.local.ProcessWait;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pontoon health}: for where neither curl nor redis-cli is at hand. */
@Command(
    name = "health",
    description =
        "Check that this container's process is ready; or, through a router, show what is wrong"
            + " with the cluster, and fail unless it accepts writes, serves reads and has all its"
            + " replicas.",
    mixinStandardHelpOptions = true,
    sortOptions = false)
final class HealthCommand implements Callable<Integer> {
  private static final int WHOLE_SECONDS = 60;

  @Spec private CommandSpec spec;

  @Option(
      names = {"--server", "--router"},
      paramLabel = "SERVER",
      description = AccessOptions.SERVER + " One key is written there and deleted.")
  private String router;

  // The chart uses the variable, which an older image ignores.
  @Option(
      names = "--pods",
      paramLabel = "HOST",
      defaultValue = "${env:KUBERNETES_NODES_SERVICE}",
      description =
          "Also fail unless the members are exactly the pods of this headless Service (default:"
              + " KUBERNETES_NODES_SERVICE).")
  private String pods;

  @Mixin private AccessOptions access;

  @Override
  public Integer call() throws StartupException {
    spec.commandLine().getOut().println(router == null ? askProcess() : askCluster());
    return 0;
  }

  private static String askProcess() throws StartupException {
    String port = System.getenv(NodeConfig.METRICS_PORT.environment());
    if (port == null) {
      throw new StartupException(
          "health: "
              + NodeConfig.METRICS_PORT.environment()
              + " names no address to check; use --server to check through a router");
    }
    String answer = Probe.text("http://127.0.0.1:" + port + "/ready");
    if (!answer.equals("ok")) {
      throw new StartupException(answer);
    }
    return answer;
  }

  private String askCluster() throws StartupException {
    RouterClient client = access.routerClient("--server", router);
    String key = "pontoon:health:" + UUID.randomUUID();
    told(client, "SET", key, key, "EX", "60");
    if (!told(client, "GET", key).equals(key)) {
      throw new StartupException("a key that was written could not be read back");
    }
    told(client, "DEL", key);
    if (pods != null) {
      compareWithPods(client);
    }
    if (!await(client, () -> Replication.read(client.ask("INFO", "raft").lines()).isWhole())) {
      throw new StartupException("not every group has all its replicas; see NODES and INFO raft");
    }
    await(client, () -> !verdict(client).isDown());
    HealthReport verdict = verdict(client);
    if (verdict.isDown()) {
      throw new StartupException(verdict.summary());
    }
    return verdict.problems().isEmpty()
        ? "ok: it accepts writes, serves reads, and every group has all its replicas"
        : verdict.text();
  }

  private void compareWithPods(RouterClient client) throws StartupException {
    if (client.ask("NODES").isRefusal()) {
      spec.commandLine().getErr().println("pods were not compared: this user may not call NODES");
      return;
    }
    AtomicReference<List<String>> differences = new AtomicReference<>();
    if (!await(
        client,
        () -> {
          RouterClient.Told nodes = client.ask("NODES");
          differences.set(
              nodes.done() ? PodCensus.differences(pods, hosts(nodes.lines())) : nodes.lines());
          return nodes.done() && differences.get().isEmpty();
        })) {
      throw new StartupException(String.join("; ", differences.get()));
    }
  }

  /** The host of each node in a reply to NODES. */
  private static Map<String, String> hosts(List<String> lines) {
    Map<String, String> hosts = new TreeMap<>();
    for (String line : lines) {
      String[] cells = line.strip().split(" +", 3);
      if (cells[0].matches("node[0-9]+")) {
        hosts.put(cells[0], HostPort.parse(cells[1]).host());
      }
    }
    return hosts;
  }

  private static HealthReport verdict(RouterClient client) {
    return HealthReport.read(client.ask("INFO", "health").lines());
  }

  /** Shows the verdict before it begins to wait, so that an operator need not wait for it. */
  private boolean await(RouterClient client, ProcessWait.Question condition)
      throws StartupException {
    if (condition.answer()) {
      return true;
    }
    HealthReport verdict = verdict(client);
    if (!verdict.problems().isEmpty()) {
      spec.commandLine().getErr().println(verdict.text());
      spec.commandLine().getErr().flush();
    }
    return ProcessWait.until(WHOLE_SECONDS, condition);
  }

  /** Patient: just after an installation, or on a busy machine, a connection may take its time. */
  private String told(RouterClient client, String... words) throws StartupException {
    AtomicReference<RouterClient.Told> told = new AtomicReference<>();
    if (!await(
            client,
            () -> {
              told.set(client.ask(words));
              return told.get().done() || told.get().isRefusal();
            })
        || !told.get().done()) {
      throw new StartupException(told.get().first());
    }
    return told.get().first();
  }
}
