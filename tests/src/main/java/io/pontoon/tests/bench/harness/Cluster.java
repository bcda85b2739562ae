package io.pontoon.tests.bench.harness;

import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A cluster of real processes, run by {@code pontoon cluster}. Closing it deletes its data. */
@NullMarked
public final class Cluster implements AutoCloseable {
  private static final Pattern GROUP = Pattern.compile("group=\"(\\d+)\"");

  private static final Pattern READY = Pattern.compile("ready: redis-cli (.*)");

  private static final String LISTENS = "listens on port";
  private static final int LEADER_COLUMN = 6;

  public final Run run;

  /** The first router's port. */
  public final int port;

  private final String launcher;
  private final Path directory;
  private final String javaOptions;

  /** The options with which redis-cli reaches the first router. */
  private final String clientOptions;

  /** Starts a cluster with these options of {@code pontoon cluster start}. */
  public Cluster(Run run, String javaOptions, String... options) throws Exception {
    this(run, Path.of(run.launcher), "cluster", javaOptions, options);
  }

  /** A cluster of the version that {@code launcher} starts, in the directory {@code name}. */
  public Cluster(Run run, Path launcher, String name, String javaOptions, String... options)
      throws Exception {
    this(run, launcher, name, javaOptions, List.of(), options);
  }

  /** A cluster whose nodes start in {@code groups}, which has one for each node or is empty. */
  public Cluster(
      Run run,
      Path launcher,
      String name,
      String javaOptions,
      List<ControlGroup> groups,
      String... options)
      throws Exception {
    this.run = run;
    this.launcher = launcher.toString();
    this.directory = run.directory.resolve(name);
    this.javaOptions = javaOptions;
    List<String> start = new ArrayList<>(List.of("start"));
    start.addAll(List.of(options));
    if (!start.contains("--port")) {
      start.addAll(List.of("--port", "0"));
    }
    start.addAll(run.settings);
    if (!groups.isEmpty()) {
      command(Stream.concat(start.stream(), Stream.of("--configure-only")).toArray(String[]::new));
      for (int node = 1; node <= groups.size(); node++) {
        startIn(groups.get(node - 1), node);
      }
    }
    command(start.toArray(String[]::new));
    port = routerPort(1);
    Matcher ready = READY.matcher(output());
    clientOptions = ready.find() ? ready.group(1) : "-p " + port;
  }

  /** Runs a verb of {@code pontoon cluster}. */
  public void command(String... words) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(launcher, "cluster"));
    line.addAll(List.of(words));
    line.addAll(List.of("--dir", directory.toString()));
    ProcessBuilder builder = builder(line).redirectErrorStream(true);
    if (builder.redirectOutput(run.directory.resolve("output").toFile()).start().waitFor() != 0) {
      throw new IOException(String.join(" ", line) + ": " + output());
    }
  }

  private ProcessBuilder builder(List<String> line) {
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().merge("PONTOON_JAVA_OPTS", javaOptions, (set, more) -> set + " " + more);
    return builder;
  }

  /** What the last {@link #command} printed. */
  public String output() throws IOException {
    return Files.readString(run.directory.resolve("output"));
  }

  /** Sends a command to the first router, and returns the lines of its reply or error. */
  public List<String> call(String... command) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.call(command).lines();
    }
  }

  public int groupOf(String key) {
    List<String> route = call("ROUTE", key);
    return Integer.parseInt(route.get(route.indexOf("group") + 1));
  }

  /** A benchmark runner that counts the processor time of all nodes and routers. */
  public RedisBenchmark benchmark() throws IOException {
    return new RedisBenchmark(clientOptions, pids());
  }

  public List<Long> pids() throws IOException {
    List<Long> pids = new ArrayList<>();
    for (String process : processes()) {
      pids.add(pid(process));
    }
    return pids;
  }

  /** Runs {@code SHARDS}, and returns the cells of each row of its reply. */
  public List<String[]> shards() {
    return call("SHARDS").stream()
        .map(row -> row.strip().split(" +"))
        .filter(cells -> cells[0].matches("\\d+"))
        .toList();
  }

  /** The node that leads the group of a row of {@link #shards}. */
  public static int leader(String[] shard) {
    return Integer.parseInt(shard[LEADER_COLUMN].replace("node", ""));
  }

  public int routerPort(int router) throws IOException {
    return (int)
        Processes.number(
            directory.resolve("router" + router + "/log"), "router listens on port (\\d+)");
  }

  /** A port in the configuration of a process, such as {@code node1}. */
  public int configuredPort(String process, String setting) throws IOException {
    return (int)
        Processes.number(directory.resolve(process + "/config.yaml"), setting + ": '?(\\d+)");
  }

  /** The names of the nodes and routers. */
  public List<String> processes() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.matches("(node|router)\\d+"))
          .sorted()
          .toList();
    }
  }

  public String log(String process) throws IOException {
    return Files.readString(directory.resolve(process + "/log"), StandardCharsets.ISO_8859_1);
  }

  public Path data(int node) {
    return directory.resolve("node" + node + "/data");
  }

  public long pid(String process) throws IOException {
    return Processes.number(directory.resolve(process + "/pid"), "(\\d+)");
  }

  public long pid(int node) throws IOException {
    return pid("node" + node);
  }

  public Optional<ProcessHandle> process(int node) throws IOException {
    return ProcessHandle.of(pid(node));
  }

  public void kill(int node) throws Exception {
    ProcessHandle process = process(node).orElseThrow();
    process.destroyForcibly();
    Processes.awaitEnd(process.pid());
  }

  /** Restarts a node, and returns when it has loaded its data and accepts connections. */
  public void restart(int node) throws Exception {
    command("restart", "node" + node);
  }

  /**
   * As {@link #restart}, without the time that {@code pontoon cluster} takes. The caller ends the
   * process.
   */
  public Process startDirectly(int node) throws Exception {
    return Processes.start(
        new ProcessBuilder(nodeCommand(node)), run.directory.resolve("restarted"), LISTENS);
  }

  /** Starts a stopped node inside a control group, and returns when it accepts connections. */
  public void startIn(ControlGroup group, int node) throws Exception {
    Process process =
        Processes.start(
            builder(group.command(nodeCommand(node))), data(node).resolveSibling("log"), LISTENS);
    Files.writeString(data(node).resolveSibling("pid"), process.pid() + "\n");
  }

  private List<String> nodeCommand(int node) {
    return List.of(
        launcher, "node", "--config", data(node).resolveSibling("config.yaml").toString());
  }

  /** The bytes that the node has sent to the disk since its start, as the kernel counts them. */
  public long writtenBytes(int node) throws IOException {
    return Processes.number(Path.of("/proc/" + pid(node) + "/io"), "(?m)^write_bytes: (\\d+)");
  }

  private List<String> series(int node, String name) throws IOException {
    int metrics = configuredPort("node" + node, "metrics.port");
    try (InputStream in =
        URI.create("http://127.0.0.1:" + metrics + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("pontoon_" + name + "{"))
          .toList();
    }
  }

  private static double value(String line) {
    return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
  }

  /** A node's metric, without its prefix, summed over its labels. */
  public long metric(int node, String name) throws IOException {
    return (long) series(node, name).stream().mapToDouble(Cluster::value).sum();
  }

  /** A metric summed over the first {@code nodes} nodes. */
  public long sum(int nodes, String name) throws IOException {
    long sum = 0;
    for (int node = 1; node <= nodes; node++) {
      sum += metric(node, name);
    }
    return sum;
  }

  private Map<String, Double> byGroup(int node, String name) throws IOException {
    Map<String, Double> values = new HashMap<>();
    for (String line : series(node, name)) {
      Matcher group = GROUP.matcher(line);
      if (group.find()) {
        values.put(group.group(1), value(line));
      }
    }
    return values;
  }

  /**
   * Whether a node votes in all of node 1's groups, and has applied what node 1 had committed two
   * seconds ago. Nodes refresh these metrics about once a second.
   */
  public boolean isCaughtUp(int node) throws Exception {
    Map<String, Double> committed = byGroup(1, "raft_group_commit_index");
    Run.pause(2_000);
    Map<String, Double> applied = byGroup(node, "raft_group_applied_index");
    return committed.entrySet().stream()
            .allMatch(each -> applied.getOrDefault(each.getKey(), 0.0) >= each.getValue())
        && metric(node, "node_member") == 1
        && metric(node, "raft_replicas_joining") == 0;
  }

  @Override
  public void close() throws IOException {
    try {
      command("stop");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    Run.delete(directory);
  }
}
