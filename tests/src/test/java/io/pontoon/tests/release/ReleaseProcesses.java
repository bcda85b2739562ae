package io.pontoon.tests.release;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The processes of a release that is being recorded. Closing kills them. */
final class ReleaseProcesses implements AutoCloseable {
  static final int GROUPS = 2;

  private final Path launcher;
  private final Path work;
  private final int nodePort;
  private final List<Process> processes = new ArrayList<>();

  /**
   * Logs and data are written to {@code work}. {@code firstPort} and the port after it must be
   * free.
   */
  ReleaseProcesses(Path launcher, Path work, int firstPort) {
    this.launcher = launcher;
    this.work = work;
    this.nodePort = firstPort;
  }

  Path data() {
    return work.resolve("data");
  }

  /** The router's port. */
  int port() {
    return nodePort + 1;
  }

  /** Starts one node and one router, and waits until they answer. */
  void startCluster(String... nodeFlags) throws IOException {
    List<String> flags = new ArrayList<>(List.of(nodeFlags));
    Collections.addAll(
        flags,
        "--data-dir=" + data(),
        "--node.port=" + nodePort,
        "--cluster.shards=" + GROUPS,
        "--wal.segment-bytes=1mb");
    start("node", flags.toArray(String[]::new));
    start("router", "--router.port=" + port(), "--cluster.nodes=1@127.0.0.1:" + nodePort);
    Await.until("the cluster answers; logs are in " + work, Await.PATIENCE, this::answers);
  }

  void start(String verb, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString(), verb));
    command.addAll(List.of(flags));
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(work.resolve(verb + ".log").toFile())
            .start());
  }

  private boolean answers() {
    if (!RedisServer.answersPing(port())) {
      return false;
    }
    try (RespConnection client = RespConnection.open(port())) {
      return !client.call("KEYS", "*").isError();
    }
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
