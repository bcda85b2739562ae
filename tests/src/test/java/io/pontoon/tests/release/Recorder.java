package io.pontoon.tests.release;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes a {@link ReleaseRecord}. {@code ops/record-release} runs it with the release's jars first
 * on the class path, so checksums and names are computed by the release's own code.
 */
public final class Recorder {
  private static final int GROUPS = 2;

  private static final Pattern RUNNING =
      Pattern.compile("(?s)archive_state:running.*archive_lag_seconds:([0-9.]+)");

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
    Path archive = work.resolve("archive");
    // An encrypted archive would not compress; ArchiveFormatTest has a small one.
    start(
        "archive",
        "run",
        archive.toString(),
        "--server=127.0.0.1:" + routerPort,
        "--archive.encryption=none");
    awaitArchived();
    try (FixtureWorkload workload = new FixtureWorkload(routerPort)) {
      List<String> ofBase = snapshots();
      workload.run();
      Await.until(
          "each group has a new snapshot",
          Await.PATIENCE,
          () -> snapshots().stream().filter(name -> !ofBase.contains(name)).count() >= GROUPS);
      workload.runAfterSnapshots();
      Files.write(release.contents(), Contents.read(routerPort));
      awaitArchived();
      kill(); // before the blocked clients disconnect, so that their waits stay in the log
    }
    ReleaseRecord.pack(data, release.data());
    ReleaseRecord.pack(archive, release.archive());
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

  private List<String> snapshots() {
    String[] names =
        data.resolve("snapshots").toFile().list((_, each) -> each.endsWith(".snapshot"));
    return names == null ? List.of() : List.of(names);
  }

  /** Waits until the archive has a point that is later than this call. */
  private void awaitArchived() {
    long began = System.nanoTime();
    try (RespConnection client = RespConnection.open(routerPort)) {
      Await.until(
          "the writes are archived; logs are in " + work,
          Await.PATIENCE,
          () -> {
            double waited = (System.nanoTime() - began) / 1e9;
            Matcher lag = RUNNING.matcher(client.call("INFO", "archive").text());
            return lag.find() && Double.parseDouble(lag.group(1)) + 0.2 < waited;
          });
    }
  }

  private void kill() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }
}
