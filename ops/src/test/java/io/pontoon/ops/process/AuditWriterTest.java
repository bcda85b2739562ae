package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.disk.DiskReserve;
import io.pontoon.router.audit.Actor;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.audit.AuditRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditWriterTest {
  @TempDir private Path dir;

  private RouterConfig config(Path audit) {
    return RouterConfig.defaults().with(AuditConfig.DIR, audit);
  }

  @Test
  void noNumberOfLoginsFillsTheDiskOrDisplacesAChange() throws IOException {
    AuditFiles files = new AuditFiles(dir, 1000, DiskReserve.NONE);
    files.append(true, "FLUSHALL\n");
    for (int i = 0; i < 200; i++) {
      files.append(false, "x".repeat(99) + "\n");
    }
    assertEquals("FLUSHALL\n", Files.readString(dir.resolve("changes.log")));
    try (Stream<Path> all = Files.list(dir)) {
      assertEquals(4009, all.mapToLong(file -> file.toFile().length()).sum());
    }
  }

  @Test
  void eachFileTakesOnlyALittleOfTheReserve() throws IOException {
    long[] reserved = {Long.MAX_VALUE};
    AuditFiles files = new AuditFiles(dir, 1 << 30, _ -> reserved[0]);
    String line = "x".repeat(1023) + "\n";
    for (int i = 0; i < AuditFiles.RESERVE_BYTES_MAX / line.length(); i++) {
      files.append(false, line);
    }
    assertThrows(IOException.class, () -> files.append(false, line));
    assertEquals(AuditFiles.RESERVE_BYTES_MAX, Files.size(dir.resolve("access.log")));
    files.append(true, "FLUSHALL\n");

    reserved[0] = 1;
    files.append(false, line);
    reserved[0] = Long.MAX_VALUE;
    files.append(false, line);
  }

  @Test
  void aMissingDirectoryIsCreatedForItsOwnerOnly() throws IOException {
    Path audit = dir.resolve("audit");
    AuditFiles files = new AuditFiles(audit, 1000, DiskReserve.NONE);
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(audit)));

    Files.move(audit, dir.resolve("archived"));
    files.append(true, "FLUSHALL\n");
    assertEquals("FLUSHALL\n", Files.readString(audit.resolve("changes.log")));
  }

  @Test
  void anExistingDirectoryKeepsItsMode() throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-x---"));
    new AuditFiles(dir, 1000, DiskReserve.NONE).append(true, "FLUSHALL\n");
    assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)));
  }

  @Test
  void recordsOutlastAFailureAndAreWrittenAtTheEnd() throws Exception {
    CountDownLatch failures = new CountDownLatch(2);
    List<String> lines = new CopyOnWriteArrayList<>();
    AuditLog log = new AuditLog(config(dir), Clock.system());
    AuditLog.Output output =
        (_, line) -> {
          if (failures.getCount() > 0) {
            failures.countDown();
            throw new IOException("No space left on device");
          }
          lines.add(line);
        };
    for (int i = 0; i < 150; i++) {
      log.add(AuditRecord.login(new Actor("ann", "10.0.0.7:1", "resp", null)));
    }
    try (AuditWriter writer = new AuditWriter(output)) {
      writer.add(log);
      failures.await();
    }
    assertEquals(101, lines.size());
    assertTrue(lines.getLast().contains("\"count\":50"), lines.getLast());
  }

  @Test
  void aDirectoryThatCannotBeWrittenStopsTheStart() throws IOException {
    RouterConfig config = config(Files.createFile(dir.resolve("file")));
    String error =
        assertThrows(StartupException.class, () -> AuditWriter.start(config)).getMessage();
    assertTrue(error.startsWith("audit.dir: cannot write in "), error);
  }
}
