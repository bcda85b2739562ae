package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.objectstore.DirectoryStore;
import io.pontoon.ops.objectstore.MasterKeys;
import io.pontoon.ops.objectstore.Sealer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** An archiver that runs during the faults, and the comparison of its restore with the cluster. */
@NullMarked
final class Archiving implements AutoCloseable {
  /**
   * The number of bases (full snapshots) that the archiver takes in a run. With several, the final
   * check can replay the log from each base to the next.
   */
  private static final int BASES = 5;

  private static final int KEY_WORDS = 4;
  private static final int CAUGHT_UP_WITHIN_SECONDS = 120;
  private static final long POLL_NANOS = 500_000_000;

  private final Path home;
  private final Path archive;
  private final Path key;
  private final String router;
  private final Companion archiver;

  /** Starts the archiver, in its own subdirectory of the cluster's directory. */
  Archiving(Path dir, InetSocketAddress router, int seconds) throws IOException, StartupException {
    this.home = Files.createDirectories(dir.resolve("archiver"));
    this.archive = home.resolve("archive");
    this.key = Files.writeString(home.resolve("key"), randomKey());
    this.router = router.getHostString() + ":" + router.getPort();
    String baseEvery = Math.max(1, seconds / BASES) + "s";
    this.archiver =
        new Companion(
            home,
            withKey(
                "archive",
                "run",
                url(),
                "--server",
                this.router,
                "--archive.base-every",
                baseEvery));
  }

  private String url() {
    return archive.toString();
  }

  /** Starts a mirror of the archive, with its files in {@code mirrorHome}. */
  Companion startMirror(Path mirrorHome, int port, String... options)
      throws IOException, StartupException {
    // A mirror refuses to start without an archive.
    awaitPointAfter(0);
    List<String> command =
        withKey("mirror", url(), "--port=" + port, "--data-dir=" + mirrorHome.resolve("data"));
    command.addAll(List.of(options));
    return new Companion(mirrorHome, command);
  }

  private static String randomKey() {
    StringBuilder hex = new StringBuilder();
    for (int i = 0; i < KEY_WORDS; i++) {
      hex.append(HexFormat.of().toHexDigits(Randomness.system().nextLong()));
    }
    return hex + "\n";
  }

  /**
   * Checks the archive, and compares its last point with the cluster, whose clients have stopped.
   */
  void judge(Consumer<String> remark, Consumer<String> objection) throws StartupException {
    try {
      Catalog catalog = awaitPointAfter(Clock.system().wallMillis());
      close();
      Commands.run(withKey("archive", "verify", url(), "--replay"));
      String dump = home.resolve("restored.rdb").toString();
      Commands.run(withKey("restore", url(), "--out", dump));
      Commands.run(Commands.pontoon("import", dump, "--compare-only", "--compare", "--to", router));
      remark.accept(
          String.format(
              Locale.ROOT,
              "archive: %d bases, %d gaps; its restore equals the cluster",
              catalog.bases().size(),
              catalog.ranges().stream().filter(range -> !range.bases().isEmpty()).count() - 1));
    } catch (IOException failed) {
      objection.accept("archive: " + failed.getMessage());
    }
  }

  /** Waits until the archive can restore a point after this time. */
  private Catalog awaitPointAfter(long wallMillis) throws IOException, StartupException {
    Sealer sealer = Sealer.encrypting(MasterKeys.read(key), Randomness.system());
    long deadline = Clock.system().monotonicNanos() + CAUGHT_UP_WITHIN_SECONDS * 1_000_000_000L;
    while (Clock.system().monotonicNanos() - deadline < 0) {
      archiver.requireRunning();
      for (Timeline timeline : Timeline.all(new DirectoryStore(archive), sealer)) {
        Catalog catalog = Catalog.read(timeline);
        if (catalog.ranges().stream().anyMatch(range -> restoresAfter(range, wallMillis))) {
          return catalog;
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IOException("no restorable point within " + CAUGHT_UP_WITHIN_SECONDS + " s");
  }

  private static boolean restoresAfter(Range range, long wallMillis) {
    return !range.bases().isEmpty() && range.end() > wallMillis;
  }

  /** The command line of a verb that reads or writes the archive. */
  private List<String> withKey(String... arguments) throws StartupException {
    List<String> command = Commands.pontoon(arguments);
    command.addAll(List.of("--archive.key-file", key.toString()));
    return command;
  }

  /** Kills the archiver, which must leave an intact archive at any moment. */
  @Override
  public void close() {
    archiver.close();
  }
}
