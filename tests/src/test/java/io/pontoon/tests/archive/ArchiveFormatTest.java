package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.objectstore.DirectoryStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads recorded archives. A failure here means that users' existing archives cannot be restored,
 * so never rewrite the recordings.
 */
final class ArchiveFormatTest {
  @Test
  void theDumpOfAnArchiveIsPrivate(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("point.rdb");
    new DumpFile(file, "cluster", 0, 1).savePrivately(_ -> 0);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  private static Catalog archiveOf(String release) throws Exception {
    Path root = Path.of(ArchiveFormatTest.class.getResource("/archives/" + release).toURI());
    return Catalog.read(
        Timeline.only(Timeline.named(new DirectoryStore(root), SteppedArchive.sealer('a'), null)));
  }

  @Test
  void anArchiveOfTheFirstFormatAnnouncesTheVersionOfItsRelease(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("point.rdb");
    SteppedArchive.save(SteppedArchive.restore(archiveOf("0.5.0")).at(Restore.LATEST, false), file);
    assertEquals(Map.of("redis-version", "7.4.0"), BackupSummary.read(file).options());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0"})
  void anEncryptedArchiveOfEachReleaseIsRestored(String release) throws Exception {
    Catalog catalog = archiveOf(release);
    List<Flush> flushes = new ArrayList<>();
    catalog.flushes(catalog.ranges().getLast(), flushes::add, _ -> {});

    assertEquals(List.of(), SteppedArchive.problems(catalog));
    assertEquals(
        Map.of("a", "1", "b", "2", "c", "4"),
        SteppedArchive.strings(
            SteppedArchive.restore(catalog).beforeFlush(flushes.getFirst().id()).orElseThrow()));
    assertEquals(
        Map.of("after", "1"),
        SteppedArchive.strings(SteppedArchive.restore(catalog).at(Restore.LATEST, false)));
  }
}
