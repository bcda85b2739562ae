package io.pontoon.tests.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code pontoon dev}: a router and one node in one process, which does not wait for its disk. For
 * very many commands in little time.
 */
public final class DevServer implements Target {
  private final Launcher launcher = new Launcher("dev");
  private final int port = Places.freePort();
  private final Path log = launcher.dir().resolve("log");
  private final int groups;
  private final int clientPort;
  private final List<String> settings;
  private final int nodes;
  private Process process;

  /** Started with six groups, and every group answers. */
  public DevServer() {
    this(6);
  }

  public DevServer(int groups) {
    this(groups, 0, List.of(), "", 1);
  }

  /** The same with a client port at its node, and these settings, each {@code NAME=VALUE}. */
  public DevServer(String... settings) {
    this(6, settings);
  }

  public DevServer(int groups, String... settings) {
    this(groups, Places.freePort(), List.of(settings), "", 1);
  }

  /** Three nodes with two groups, whose JVM gets one more option. */
  public static DevServer withJavaOption(String option) {
    return new DevServer(2, 0, List.of(), option, 3);
  }

  /** Three nodes with three groups, and these settings. */
  public static DevServer ofThreeNodes(String... settings) {
    return new DevServer(3, 0, List.of(settings), "", 3);
  }

  private DevServer(
      int groups, int clientPort, List<String> settings, String javaOption, int nodes) {
    this.nodes = nodes;
    if (!javaOption.isEmpty()) {
      String usual = System.getenv().getOrDefault("PONTOON_JAVA_OPTS", "");
      launcher.environment().put("PONTOON_JAVA_OPTS", usual + " " + javaOption);
    }
    this.groups = groups;
    this.clientPort = clientPort;
    this.settings = settings;
    start();
  }

  /** Starts it on its files, after a {@link #kill}. */
  public void start() {
    List<String> words =
        new ArrayList<>(
            List.of(
                "dev",
                "--port=" + port,
                "--client-port=" + clientPort,
                "--data=" + data(),
                "--nodes=" + nodes,
                "--shards=" + groups,
                "--set=wal.fsync=os",
                "--set=router.deadline=60s"));
    if (clientPort != 0) {
      words.add("--set=lanes=1"); // each has a port
    }
    settings.forEach(setting -> words.add("--set=" + setting));
    long before = starts();
    process = launcher.start(log, words.toArray(String[]::new));
    Await.until(
        () -> "it is ready\n" + logs(),
        Await.PATIENCE,
        () -> {
          assertTrue(process.isAlive(), this::logs);
          return starts() > before;
        });
  }

  private long starts() {
    return logs().lines().filter(line -> line.startsWith("ready: ")).count();
  }

  /** SIGKILL, and a start on the same files. */
  public void restart() {
    kill();
    start();
  }

  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** That of its node. */
  public int clientPort() {
    return clientPort;
  }

  /** Where its files are. */
  public Path data() {
    return launcher.dir().resolve("data");
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public String logs() {
    return Processes.read(log);
  }

  @Override
  public void close() {
    launcher.close();
  }
}
