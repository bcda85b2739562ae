package io.pontoon.tests.harness;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Real nodes and a router on this machine, each a process of its own, started and stopped by {@code
 * ops/pontoon cluster}. Signals go straight to the processes, and what was killed is started again
 * directly, which is what the command line would do, only slower.
 */
public final class TestCluster implements Target {
  /** Far above what a start takes; a start on a machine that does much else still ends. */
  public static final Duration START_WITHIN = Await.PATIENCE;

  /** Far above what it takes for nodes to come, go and restart while the cluster works. */
  private static final Duration CHANGED_WITHIN = Await.PATIENCE;

  private static final int LOG_END = 6_000;

  private final Path dir;
  private final int port;
  private final List<String> nodes = new ArrayList<>();
  private final Set<String> paused = new TreeSet<>();
  private final Leash leash;
  private final int lanes;
  private boolean revealsLeaks;
  private Path program = Places.launcher();

  private TestCluster(Path dir, int port, int nodeCount, int lanes) {
    this.dir = dir;
    this.port = port;
    this.lanes = lanes;
    this.leash = new Leash(dir, lanes);
    for (int i = 1; i <= nodeCount; i++) {
      nodes.add("node" + i);
    }
  }

  /** Started, and every group takes writes. */
  public static TestCluster start(int nodes, int shards, String... more) {
    return startBy(Places.launcher(), nodes, shards, more);
  }

  /** The same by the launcher of another checkout, until {@link #by} names one. */
  public static TestCluster startBy(Path program, int nodes, int shards, String... more) {
    return start(program, TestLanes.ofCallingTest(), nodes, shards, more);
  }

  static TestCluster start(Path program, int lanes, int nodes, int shards, String... more) {
    TestCluster cluster =
        new TestCluster(Places.newDirectory("cluster"), Places.freePort(), nodes, lanes);
    cluster.by(program);
    try {
      Processes.Ended started = cluster.startAll(nodes, shards, more);
      if (started.exit() != 0) {
        throw new AssertionError(
            "cluster start ended with " + started.exit() + ": " + started.text());
      }
      cluster.awaitWritable();
      return cluster;
    } catch (AssertionError | UncheckedIOException e) {
      e.addSuppressed(new Logs(cluster.logs()));
      try (cluster) {
        throw e;
      }
    }
  }

  /** A cluster of which nothing runs yet; {@link #restart} starts its members. */
  public static TestCluster configured(int nodes, int shards, String... more) {
    TestCluster cluster =
        new TestCluster(
            Places.newDirectory("cluster"), Places.freePort(), nodes, TestLanes.ofCallingTest());
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--configure-only");
    Processes.Ended written = cluster.startAll(nodes, shards, flags.toArray(String[]::new));
    if (written.exit() != 0) {
      cluster.close();
      throw new AssertionError(written.text());
    }
    return cluster;
  }

  /** Makes {@link #close} look for all leaks, which takes about a second. Returns this. */
  TestCluster revealingLeaks() {
    revealsLeaks = true;
    return this;
  }

  /** From now on this checkout's launcher starts processes, and so its version. */
  public void by(Path otherProgram) {
    program = otherProgram;
  }

  /** {@code cluster start} with this cluster's directory and port. */
  public Processes.Ended startAll(int nodes, int shards, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of("cluster", "start", "--dir", dir.toString(), "--port", Integer.toString(port)));
    words.addAll(List.of("--nodes", Integer.toString(nodes), "--shards", Integer.toString(shards)));
    if (program.equals(Places.launcher())) {
      // Tests choose keys by their group, so load must not move them.
      words.addAll(List.of("--set", "placement.load-min=0"));
      // Leaders on several nodes are the harder case: every node's failure hits one.
      words.addAll(List.of("--set", "placement.leaders=spread"));
    }
    words.addAll(List.of(more));
    return pontoon(words.toArray(String[]::new));
  }

  /** Runs {@code ops/pontoon} to its end, leashed to this cluster. */
  public Processes.Ended pontoon(String... arguments) {
    return Launcher.run(program, START_WITHIN, leash, arguments);
  }

  /** Starts {@code ops/pontoon}, leashed to this cluster, with a changed command line. */
  public Process launch(Path output, UnaryOperator<List<String>> wrapper, String... arguments) {
    return Launcher.start(leash, output, wrapper, arguments);
  }

  /** {@code cluster} with these words: a change that must succeed. Answers what was said. */
  public String change(String... words) {
    List<String> all = new ArrayList<>(List.of("cluster"));
    all.addAll(List.of(words));
    all.addAll(List.of("--dir", dir.toString()));
    Processes.Ended ended =
        Launcher.run(program, CHANGED_WITHIN, leash, all.toArray(String[]::new));
    if (ended.exit() != 0) {
      throw new AssertionError(String.join(" ", all) + ": " + ended.text());
    }
    return ended.out();
  }

  /** {@code pontoon backup}, which must succeed. */
  public void backUp() {
    Processes.Ended ended =
        pontoon(
            "backup", dir.resolve("backups").toString(), "--keep=1", "--from=127.0.0.1:" + port);
    if (ended.exit() != 0) {
      throw new AssertionError(ended.text());
    }
  }

  /** One node more, by {@code cluster add}. Answers its name. */
  public String add(String... words) {
    List<String> all = new ArrayList<>(List.of("add"));
    all.addAll(List.of(words));
    String name = change(all.toArray(String[]::new)).split(" ")[0];
    nodes.add(name);
    return name;
  }

  /** One node less, by {@code cluster decommission} and {@code cluster remove}. */
  public void leave(String node) {
    change("decommission", node);
    change("remove", node);
    nodes.remove(node);
  }

  public Path dir() {
    return dir;
  }

  public List<String> nodes() {
    return List.copyOf(nodes);
  }

  /** Where a node takes clients that know the slots. */
  public int clientPort(String node) {
    return portOf(node, "client");
  }

  /** The client ports of all lanes of a node, unless the test has set {@code lanes} itself. */
  public List<Integer> clientPorts(String node) {
    return IntStream.range(0, lanes).mapToObj(lane -> clientPort(node) + lane).toList();
  }

  /** Where a node or router tells its metrics. */
  public int metricsPort(String member) {
    return portOf(member, "metrics");
  }

  private int portOf(String member, String what) {
    String config = Processes.read(dir.resolve(member).resolve("config.yaml"));
    return Integer.parseInt(config.replaceAll("(?s).*\n" + what + "\\.port: ([0-9]+).*", "$1"));
  }

  /** What a process must carry to end with this cluster. */
  Map<String, String> environment() {
    return leash.environment();
  }

  /** Nodes and the router. */
  List<String> members() {
    List<String> members = new ArrayList<>(nodes);
    members.add(router());
    return members;
  }

  public static String router() {
    return "router1";
  }

  public long pid(String member) {
    return Long.parseLong(Processes.read(dir.resolve(member).resolve("pid")).strip());
  }

  public boolean alive(String member) {
    String pid = Processes.read(dir.resolve(member).resolve("pid")).strip();
    return !pid.isEmpty() && Processes.alive(Long.parseLong(pid));
  }

  /** SIGKILL; returns when the process is gone. */
  public void kill(String member) {
    long pid = pid(member);
    Processes.signal(pid, "KILL");
    Await.until(member + " is gone", Await.PATIENCE, () -> !Processes.alive(pid));
  }

  /** SIGSTOP. */
  public void pause(String member) {
    paused.add(member);
    Processes.signal(pid(member), "STOP");
  }

  /** SIGSTOP to all that run. */
  void pauseAll() {
    for (String member : members()) {
      if (alive(member)) {
        pause(member);
      }
    }
  }

  /** SIGCONT. */
  public void resume(String member) {
    Processes.signal(pid(member), "CONT");
    paused.remove(member);
  }

  /**
   * Starts a member that was killed, on its own files; returns when it takes clients. What {@code
   * cluster restart} does, without a JVM of its own.
   */
  public void restart(String member) {
    restart(member, UnaryOperator.identity());
  }

  /** As {@link #restart(String)}, with the command line that {@code wrapper} returns. */
  public void restart(String member, UnaryOperator<List<String>> wrapper) {
    assertNoDeaths();
    Path home = dir.resolve(member);
    Process process =
        launch(
            home.resolve("log"),
            wrapper,
            member.equals(router()) ? "router" : "node",
            "--config",
            home.resolve("config.yaml").toString());
    try {
      Files.writeString(home.resolve("pid"), process.pid() + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int clients = member.equals(router()) ? port : clientPort(member);
    Await.until(
        () -> member + " takes clients" + logs(),
        START_WITHIN,
        () -> !process.isAlive() || answers(clients, !member.equals(router())));
    if (!process.isAlive()) {
      throw new AssertionError(member + " did not start" + logs());
    }
  }

  /** A node without a cluster map answers LOADING, and may get a map only after others start. */
  private static boolean answers(int port, boolean mayBeLoading) {
    try (RespConnection connection = RespConnection.open(port)) {
      Reply reply = connection.call("PING");
      return !reply.isError() || (mayBeLoading && reply.text().startsWith("LOADING"));
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  /** Fails if a process has ended unasked, or reported a leaked buffer, since the last check. */
  public void assertNoDeaths() {
    leash.check();
  }

  /** Resumes and restarts what a test has paused or killed, and waits until writes succeed. */
  public void heal() {
    assertNoDeaths();
    for (String member : List.copyOf(paused)) {
      if (alive(member)) {
        resume(member);
      }
    }
    paused.clear();
    for (String member : members()) {
      if (!alive(member)) {
        restart(member);
      }
    }
    awaitWritable();
  }

  /** A write to each of 64 keys, which lie in all groups, is acknowledged. */
  public void awaitWritable() {
    Await.until("every group takes writes", START_WITHIN, this::writable);
  }

  private boolean writable() {
    try (RespConnection connection = connect()) {
      for (int i = 0; i < 64; i++) {
        if (connection.call("SET", "harness:" + i, "1", "PX", "60000").isError()) {
          return false;
        }
      }
      return true;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public long pid() {
    return pid(router());
  }

  @Override
  public String logs() {
    StringBuilder text = new StringBuilder();
    for (String member : members()) {
      String log = Processes.read(dir.resolve(member).resolve("log"));
      text.append("\n==== ")
          .append(member)
          .append(alive(member) ? " (runs)" : " (does not run)")
          .append(" ====\n");
      text.append(log.substring(Math.max(0, log.length() - LOG_END)));
    }
    return text.toString();
  }

  @Override
  public void close() {
    try (leash) {
      if (revealsLeaks && members().stream().allMatch(this::alive)) {
        List.copyOf(paused).forEach(this::resume);
        members().forEach(member -> LeakWatch.collectGarbage(pid(member)));
        writable(); // Netty reports at the next allocation.
      }
    } finally {
      if (Files.exists(dir)) {
        Places.delete(dir);
      }
    }
  }
}
