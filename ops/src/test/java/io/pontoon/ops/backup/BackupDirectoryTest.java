package io.pontoon.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
  @Test
  void theNewestStayAndSoDoesWhatIsNotOurs(@TempDir Path directory) throws IOException {
    BackupDirectory backups = new BackupDirectory(directory, 2);
    List<Path> files = new ArrayList<>();
    for (int day = 0; day < 6; day++) {
      files.add(Files.createFile(backups.fileAt(Instant.EPOCH.plus(Duration.ofDays(day)))));
    }
    Path killed = files.get(3);
    Files.move(killed, DumpFile.unfinished(killed));
    Files.createFile(Files.createDirectory(Path.of(killed + ".snapshot")).resolve("LOCK"));
    Path foreign = Files.createFile(directory.resolve("monday.rdb"));

    backups.prune(files.get(4));

    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(
          List.of(foreign, files.get(2), files.get(4), files.get(5)), left.sorted().toList());
    }
  }
}
