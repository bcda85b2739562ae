package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks this build against the recordings of all releases. A failure means that an upgrade would
 * break: fix the code, and never rewrite the recordings.
 */
@Tag("integration")
final class ReleaseCompatibilityTest {
  /**
   * The releases whose replies are checked here: the newest, and one for each announced Redis
   * version. {@link ReleaseRepliesTest} checks all releases, at each stage of an upgrade.
   */
  private static final Set<String> WITH_REPLIES = Set.of("79719b98", "39709de4", "bd25829e");

  @TempDir private Path data;

  static List<ReleaseRecord> releases() throws Exception {
    return ReleaseRecord.all().stream().filter(release -> Files.exists(release.data())).toList();
  }

  static List<ReleaseRecord> archives() throws Exception {
    return releases().stream().filter(release -> Files.exists(release.archive())).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void snapshotsAndEveryLogEntryGiveTheSameState(ReleaseRecord release) throws Exception {
    ReleaseRecord.unpack(release.data(), data);
    assertIterableEquals(Files.readAllLines(release.checksums()), Checksums.replay(data));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNodeStartsOnTheDirectoryAndClientsReadTheSame(ReleaseRecord release) throws Exception {
    ReleaseRecord.unpack(release.data(), data);
    try (TodaysCluster cluster = new TodaysCluster(data)) {
      assertIterableEquals(Files.readAllLines(release.contents()), Contents.read(cluster.port()));
      if (WITH_REPLIES.contains(release.toString())) {
        cluster.finishUpgrade();
        cluster.checkReplies(release);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("archives")
  void theArchiveIsRestoredAndClientsReadTheSame(ReleaseRecord release) throws Exception {
    try (TodaysCluster cluster = new TodaysCluster(data)) {
      cluster.restore(release);
      assertIterableEquals(
          restorable(Files.readAllLines(release.contents())),
          restorable(Contents.read(cluster.port())));
    }
  }

  /**
   * Removes from {@code contents} what a restore does not bring back: users, options, and the keys'
   * encodings, which depend on options.
   */
  private static List<String> restorable(List<String> contents) {
    return contents.stream()
        .filter(line -> !line.startsWith("user ") && !line.startsWith("option "))
        .map(line -> line.replaceFirst("^(db\\S+ \\S+ \\S+) \\S+", "$1"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void noCommandSettingFlagOrMetricHasDisappeared(ReleaseRecord release) throws Exception {
    Set<String> missing = new TreeSet<>(Files.readAllLines(release.surface()));
    assertFalse(missing.isEmpty());
    missing.removeAll(Surface.names());
    assertEquals(Set.of(), missing);
  }
}
