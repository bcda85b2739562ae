package io.pontoon.tests.release;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes a {@link ReleaseRecord}. {@code ops/record-release} runs it with the release's jars first
 * on the class path, so checksums and names are computed by the release's own code.
 */
public final class Recorder {
  private static final Pattern RUNNING =
      Pattern.compile("(?s)archive_state:running.*archive_lag_seconds:([0-9.]+)");

  private final ReleaseProcesses processes;
  private final Path work;
  private final Path data;
  private final int routerPort;

  private Recorder(ReleaseProcesses processes, Path work) {
    this.processes = processes;
    this.work = work;
    this.data = processes.data();
    this.routerPort = processes.port();
  }

  /** Arguments: the release's launcher, a scratch directory, the output directory, a free port. */
  public static void main(String[] args) throws Exception {
    Path work = Path.of(args[1]);
    try (ReleaseProcesses processes =
        new ReleaseProcesses(Path.of(args[0]), work, Integer.parseInt(args[3]))) {
      new Recorder(processes, work)
          .write(new ReleaseRecord(Files.createDirectories(Path.of(args[2]))));
    }
  }

  private void write(ReleaseRecord release) throws Exception {
    processes.startCluster();
    Path archive = work.resolve("archive");
    // The archive is not encrypted, so that it compresses. ArchiveFormatTest covers encryption.
    processes.start(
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
          () ->
              snapshots().stream().filter(name -> !ofBase.contains(name)).count()
                  >= ReleaseProcesses.GROUPS);
      workload.runAfterSnapshots();
      Files.write(release.contents(), Contents.read(routerPort));
      awaitArchived();
      processes
          .close(); // before the blocked clients disconnect, so that their waits stay in the log
    }
    ReleaseRecord.pack(data, release.data());
    ReleaseRecord.pack(archive, release.archive());
    Files.write(release.checksums(), Checksums.replay(data));
    Files.write(release.surface(), Surface.names());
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
}
