package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Scrape;
import io.pontoon.tests.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three tiered nodes, and the tools that work on them, each within a memory limit. */
@NullMarked
final class TieredCluster implements AutoCloseable {
  static final List<String> NODES = List.of("node1", "node2", "node3");

  private static final Logger LOG = LoggerFactory.getLogger(TieredCluster.class);

  // All sizes are in megabytes.
  private static final int MEMORY_MAX = 64;
  private static final int DATA_MAX = 512;
  private static final int NODE_HEAP = 128;

  /** The heap, the network buffers and the JVM's own memory. */
  private static final int NODE_JVM = 256;

  private static final int TOOL_LIMIT = 256;
  private static final int TOOL_HEAP = 64;

  /** Less than the large slot alone. */
  private static final int TOOL_ANONYMOUS = 200;

  private final Map<String, Confinement> limits = new TreeMap<>();
  private final Confinement tools = new Confinement("tools", TOOL_LIMIT, TOOL_HEAP, TOOL_ANONYMOUS);

  /** The timeouts allow for a busy machine. */
  private final TestCluster cluster =
      TestCluster.configured(
          NODES.size(),
          2,
          "--set=memory.max=" + MEMORY_MAX + "mb",
          "--set=tiering.data-max=" + DATA_MAX + "mb",
          "--set=snapshot.after-age=1m",
          "--set=raft.election-timeout=2s",
          "--set=router.deadline=3m");

  TieredCluster() throws IOException {
    ControlGroup.reasonToSkip()
        .ifPresent(reason -> LOG.warn("only anonymous memory is checked: {}", reason));
    for (String node : NODES) {
      int anonymous = MEMORY_MAX * 5 / 4 + NODE_JVM;
      limits.put(node, new Confinement(node, 2 * MEMORY_MAX + NODE_JVM, NODE_HEAP, anonymous));
    }
    // This node takes no snapshot at first, so that its restart has a long WAL.
    heal(Map.of("node1", "--snapshot.after-age=0"));
  }

  /** Starts all that does not run, at the same time; some nodes get a flag. */
  void heal(Map<String, String> flags) {
    List<Future<?>> starts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      NODES.stream()
          .filter(node -> !cluster.alive(node))
          .forEach(node ->
              starts.add(
                  threads.submit(() ->
                      start(node, Stream.ofNullable(flags.get(node)).toArray(String[]::new)))));
      if (!cluster.alive(TestCluster.router())) {
        starts.add(threads.submit(() -> cluster.restart(TestCluster.router())));
      }
    }
    starts.forEach(start -> assertEquals(Future.State.SUCCESS, start.state(), this::logs));
    cluster.awaitWritable();
  }

  RespConnection connect() {
    return cluster.connect();
  }

  /** The tools' flag for this cluster. */
  String server() {
    return "--server=127.0.0.1:" + cluster.port();
  }

  Path dir() {
    return cluster.dir();
  }

  Path data(String node) {
    return dir().resolve(node).resolve("data");
  }

  List<Path> coldFiles(String node) {
    File[] files = data(node).resolve(ColdDirectory.NAME).toFile().listFiles();
    return files == null ? List.of() : Stream.of(files).map(File::toPath).toList();
  }

  long pid(String node) {
    return cluster.pid(node);
  }

  String log(String node) {
    return Processes.read(dir().resolve(node).resolve("log"));
  }

  String logs() {
    return cluster.logs();
  }

  double metric(String node, String name) {
    return Scrape.of("http://127.0.0.1:" + cluster.metricsPort(node) + "/metrics").sum(name, "");
  }

  void kill(String node) {
    cluster.kill(node);
  }

  void wipe(String node) {
    kill(node);
    Places.delete(data(node));
  }

  /** Starts a node; the flags override its settings. */
  void start(String node, String... flags) {
    Confinement limit = limits.get(node);
    limit.watch(dir().resolve(node).resolve("pid"));
    cluster.restart(
        node, command -> limit.command(Stream.concat(command.stream(), Stream.of(flags)).toList()));
  }

  void startWithoutTiering(String node) throws IOException {
    int megabytes = DATA_MAX + NODE_JVM;
    limits.put(node, new Confinement(node, megabytes, NODE_HEAP, megabytes)).close();
    start(node, "--tiering.data-max=0", "--memory.max=" + DATA_MAX + "mb");
  }

  void stop() {
    cluster.change("stop");
  }

  Process startTool(String... arguments) throws IOException {
    Path pid = dir().resolve("tool.pid");
    Process tool = cluster.launch(dir().resolve("tool.log"), tools::command, arguments);
    Files.writeString(pid, Long.toString(tool.pid()));
    tools.watch(pid);
    return tool;
  }

  /** Runs a tool, which must succeed. */
  void runTool(String... arguments) throws IOException {
    Process tool = startTool(arguments);
    Await.until(arguments[0] + " ends", Await.PATIENCE, () -> !tool.isAlive());
    assertEquals(0, tool.exitValue(), () -> Processes.read(dir().resolve("tool.log")));
  }

  /** The lines of {@code INFO raft} about whole groups, including the meta group. */
  private static List<String> groups(RespConnection client) {
    return client.call("INFO", "raft").lines().stream()
        .filter(line -> line.matches("group[0-9]+:.*"))
        .toList();
  }

  /** Waits until there are so many data groups, and no slot has to move. */
  void awaitGroups(int count) {
    try (RespConnection client = connect()) {
      Await.until(
          () -> count + " balanced groups: " + client.call("REBALANCE", "STATUS"),
          Await.PATIENCE,
          () -> {
            cluster.assertNoDeaths();
            return groups(client).size() == count + 1
                && client.call("MIGRATE", "STATUS").toString().contains("balanced");
          });
    }
  }

  /** Waits until all replicas of each group have the same checksum for a new entry. */
  void awaitEqualReplicas() {
    cluster.awaitWritable();
    try (RespConnection client = connect()) {
      Await.until(
          () -> "equal checksums: " + groups(client),
          Await.PATIENCE,
          () -> {
            cluster.assertNoDeaths();
            client.call("DEBUG", "CHECKSUM");
            List<String> groups = groups(client);
            groups.forEach(group -> assertFalse(group.contains("checksums=differ"), group));
            return !groups.isEmpty()
                && groups.stream()
                    .allMatch(
                        group -> group.contains("checksums=equal") && group.contains("compared=3"));
          });
    }
  }

  /** Checks that no process was killed or had too much memory; returns their peaks as text. */
  String checkMemory() throws IOException {
    List<String> peaks = new ArrayList<>();
    for (Confinement limit : limits.values()) {
      peaks.add(limit.check());
    }
    peaks.add(tools.check());
    cluster.assertNoDeaths();
    return String.join(", ", peaks);
  }

  @Override
  public void close() {
    try {
      cluster.close();
    } finally {
      limits.values().forEach(Confinement::close);
      tools.close();
    }
  }
}
