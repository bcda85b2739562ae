package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays every release's conversations against this build: before and after {@code UPGRADE
 * FINISH}, and after a restore.
 */
@Tag("integration")
@Tag("long")
final class ReleaseRepliesTest {
  @TempDir private Path data;

  @ParameterizedTest
  @MethodSource("io.pontoon.tests.release.ReleaseRecord#all")
  void beforeAndAfterTheUpgradeIsFinished(ReleaseRecord release) throws Exception {
    if (Files.exists(release.data())) {
      ReleaseRecord.unpack(release.data(), data);
    } else {
      ReleaseRecord.unpack(release.firstFormat(), data);
      try (Launcher launcher = new Launcher("release")) {
        Processes.Ended ended = launcher.run("migrate", "--data-dir", data.toString());
        assertEquals(0, ended.exit(), ended.text());
      }
    }
    try (TodaysCluster cluster = new TodaysCluster(data)) {
      assertAll(
          () -> cluster.checkReplies(release),
          cluster::finishUpgrade,
          () -> cluster.checkReplies(release));
    }
  }

  @ParameterizedTest
  @MethodSource("io.pontoon.tests.release.ReleaseCompatibilityTest#archives")
  void afterARestoreIntoANewCluster(ReleaseRecord release) throws Exception {
    try (TodaysCluster cluster = new TodaysCluster(data)) {
      cluster.restore(release);
      cluster.checkReplies(release);
    }
  }
}
