package size;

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

/** A cluster of real processes, run by {@code pontoon cluster}. Closing it deletes its data. */
final class Cluster implements AutoCloseable {
  private static final Pattern GROUP = Pattern.compile("group=\"(\\d+)\"");

  private final Run run;
  private final Path directory;
  private final String javaOptions;
  final int port;

  /** {@code options}: those of {@code pontoon cluster start}. */
  Cluster(Run run, String javaOptions, String... options) throws Exception {
    this.run = run;
    this.directory = run.directory.resolve("cluster");
    this.javaOptions = javaOptions;
    List<String> start = new ArrayList<>(List.of("start", "--port", "0"));
    start.addAll(List.of(options));
    start.addAll(run.settings);
    command(start.toArray(String[]::new));
    port = number(directory.resolve("router1/log"), "router listens on port (\\d+)");
  }

  void command(String... words) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(run.launcher, "cluster"));
    line.addAll(List.of(words));
    line.addAll(List.of("--dir", directory.toString()));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().merge("PONTOON_JAVA_OPTS", javaOptions, (set, more) -> set + " " + more);
    Path output = run.directory.resolve("output");
    if (builder.redirectOutput(output.toFile()).start().waitFor() != 0) {
      throw new IOException(String.join(" ", line) + ": " + Files.readString(output));
    }
  }

  private static int number(Path file, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(file));
    if (!matcher.find()) {
      throw new IOException(file + " does not contain " + pattern);
    }
    return Integer.parseInt(matcher.group(1));
  }

  Path data(int node) {
    return directory.resolve("node" + node + "/data");
  }

  int routerPid() throws IOException {
    return number(directory.resolve("router1/pid"), "(\\d+)");
  }

  Optional<ProcessHandle> process(int node) throws IOException {
    return ProcessHandle.of(number(directory.resolve("node" + node + "/pid"), "(\\d+)"));
  }

  void kill(int node) throws Exception {
    ProcessHandle process = process(node).orElseThrow();
    process.destroyForcibly();
    Path threads = Path.of("/proc/" + process.pid() + "/task");
    // A process whose parent does not collect it keeps one entry.
    Run.await(60, 20, () -> entries(threads) <= 1);
  }

  private static int entries(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? 0 : names.length;
  }

  /** Returns when the node has loaded its data and listens. */
  void restart(int node) throws Exception {
    command("restart", "node" + node);
  }

  /** The bytes that the node has sent to the disk since its start, as the kernel counts them. */
  long writtenBytes(int node) throws IOException {
    Path io = Path.of("/proc/" + process(node).orElseThrow().pid() + "/io");
    return Files.readAllLines(io).stream()
        .filter(line -> line.startsWith("write_bytes:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
        .sum();
  }

  private List<String> series(int node, String name) throws IOException {
    int metrics =
        number(directory.resolve("node" + node + "/config.yaml"), "metrics.port: '?(\\d+)");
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
  long metric(int node, String name) throws IOException {
    return (long) series(node, name).stream().mapToDouble(Cluster::value).sum();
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
  boolean isCaughtUp(int node) throws Exception {
    Map<String, Double> committed = byGroup(1, "raft_group_commit_index");
    Thread.sleep(2_000);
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
