package io.pontoon.tests.release;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a {@link ReleaseRecord}. {@code ops/record-release} runs it with the release's jars first
 * on the class path, so checksums and names are computed by the release's own code.
 */
public final class Recorder {
  private static final int GROUPS = 2;

  private final Path launcher;
  private final Path work;
  private final Path data;
  private final int nodePort;
  private final int routerPort;
  private final List<Process> processes = new ArrayList<>();

  private Recorder(Path launcher, Path work, int firstPort) {
    this.launcher = launcher;
    this.work = work;
    this.data = work.resolve("data");
    this.nodePort = firstPort;
    this.routerPort = firstPort + 1;
  }

  /** Arguments: the release's launcher, a scratch directory, the output directory, a free port. */
  public static void main(String[] args) throws Exception {
    Recorder recorder = new Recorder(Path.of(args[0]), Path.of(args[1]), Integer.parseInt(args[3]));
    try {
      recorder.write(new ReleaseRecord(Files.createDirectories(Path.of(args[2]))));
    } finally {
      recorder.kill();
    }
  }

  private void write(ReleaseRecord release) throws Exception {
    start(
        "node",
        "--data-dir=" + data,
        "--node.port=" + nodePort,
        "--cluster.shards=" + GROUPS,
        "--wal.segment-bytes=1mb");
    start("router", "--router.port=" + routerPort, "--cluster.nodes=1@127.0.0.1:" + nodePort);
    Await.until("the cluster answers; logs are in " + work, Await.PATIENCE, this::answers);
    try (FixtureWorkload workload = new FixtureWorkload(routerPort)) {
      workload.run();
      Await.until("each group has a snapshot", Await.PATIENCE, this::hasSnapshots);
      workload.runAfterSnapshots();
      Files.write(release.contents(), Contents.read(routerPort));
      kill(); // before the blocked clients disconnect, so that their waits stay in the log
    }
    release.pack(data);
    Files.write(release.checksums(), Checksums.replay(data));
    Files.write(release.surface(), Surface.names());
  }

  private void start(String verb, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString(), verb));
    command.addAll(List.of(flags));
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(work.resolve(verb + ".log").toFile())
            .start());
  }

  private boolean answers() {
    if (!RedisServer.answersPing(routerPort)) {
      return false;
    }
    try (RespConnection client = RespConnection.open(routerPort)) {
      return !client.call("KEYS", "*").isError();
    }
  }

  private boolean hasSnapshots() {
    File[] files =
        data.resolve("snapshots").toFile().listFiles((_, name) -> name.endsWith(".snapshot"));
    return files != null && files.length >= GROUPS;
  }

  private void kill() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }
}
