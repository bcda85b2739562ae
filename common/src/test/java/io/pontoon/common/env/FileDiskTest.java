package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What both disks promise alike, and the lock. */
class FileDiskTest {
  @TempDir Path directory;

  @Test
  void bothDisksDoTheSame() throws IOException {
    try (Disk real = Disk.lock(directory)) {
      for (Disk disk : List.of(real, new SimDisk())) {
        filesAndNames(disk);
        filesAndNames(disk.directory("below"));
        assertEquals(List.of("b"), disk.directory("below").list());
        assertEquals(List.of("b"), disk.list());
      }
    }
  }

  @Test
  void aGradualDeletionShortensOnlyAFileThatNobodyElseHas() throws IOException {
    int size = 5 << 20;
    try (FileDisk disk = FileDisk.lock(directory)) {
      Files.write(directory.resolve("unused"), new byte[size]);
      assertEquals(OS.LINUX.isCurrentOs() ? 2 : 0, disk.deleteInSteps("unused", () -> false));
      assertEquals(size, sizeAfterGradualDeletion(disk, size, false));
      assertEquals(size, sizeAfterGradualDeletion(disk, size, true));

      Path copy = Files.write(directory.resolve("copy"), new byte[size]);
      Files.createLink(directory.resolve("hard"), copy);
      disk.deleteGradually("hard", () -> false);
      Files.createSymbolicLink(directory.resolve("symbolic"), copy);
      disk.deleteGradually("symbolic", () -> false);
      disk.deleteGradually("missing", () -> false);
      assertEquals(size, Files.size(copy));
      assertEquals(List.of("copy"), disk.list());
    }
  }

  @Test
  void anotherProgramReadsAGraduallyDeletedFileToItsEnd() throws IOException {
    int size = 9 << 20;
    try (Disk disk = Disk.lock(directory)) {
      Path file = Files.write(directory.resolve("snapshot"), new byte[size]);
      Process reader = new ProcessBuilder("cat", file.toString()).start();
      try (InputStream copied = reader.getInputStream()) {
        assertEquals(0, copied.read(), "the file is open, and the pipe holds the reader back");
        disk.deleteGradually("snapshot", () -> false);
        assertFalse(disk.exists("snapshot"));
        assertEquals(size - 1, copied.readAllBytes().length);
      }
    }
  }

  private static long sizeAfterGradualDeletion(Disk disk, int size, boolean isOpen)
      throws IOException {
    try (DiskFile file = disk.open("large")) {
      file.allocate(size);
      disk.deleteGradually("large", () -> isOpen);
      assertFalse(disk.exists("large"));
      return file.size();
    }
  }

  private static void filesAndNames(Disk disk) throws IOException {
    assertEquals(List.of(), disk.list());
    try (DiskFile file = disk.open("a")) {
      assertEquals(0, file.size());
      assertEquals(0, file.read(ByteBuffer.allocate(4), 0));
      file.allocate(100);
      assertEquals(100, file.size());
      file.allocate(50);
      assertEquals(100, file.size());
      file.reserve(50);
      assertEquals(100, file.size());
      file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 98);
      assertEquals(101, file.size());
      byte[] read = new byte[8];
      assertEquals(4, file.read(ByteBuffer.wrap(read), 97));
      assertArrayEquals(new byte[] {0, 1, 2, 3, 0, 0, 0, 0}, read);
      file.truncate(99);
      file.sync();
      assertEquals(99, file.size());
      assertEquals(0, file.read(ByteBuffer.allocate(1), 99));
      file.reserve(9999);
      assertEquals(9999, file.size());
      assertEquals(0, file.read(ByteBuffer.allocate(1), 9999));
      assertEquals(8, file.read(ByteBuffer.wrap(read), 9991));
      assertArrayEquals(new byte[8], read);
    }
    disk.rename("a", "b");
    assertTrue(disk.exists("b"));
    assertFalse(disk.exists("a"));
    disk.delete("a");
    disk.syncDirectory();
    assertThrows(IOException.class, () -> disk.rename("a", "c"));
    assertThrows(IllegalArgumentException.class, () -> disk.open("../up"));
    assertEquals(List.of("b"), disk.list());
  }

  @Test
  void aSecondHolderIsRefusedByName() throws IOException {
    try (Disk held = Disk.lock(directory)) {
      IOException refused =
          assertThrows(Disk.DirectoryLockedException.class, () -> Disk.lock(directory));
      assertTrue(refused.getMessage().contains(directory.toString()), refused.getMessage());
      assertEquals(List.of(), held.list());
    }
    Disk.lock(directory).close();
    SimDisk sim = new SimDisk();
    sim.lock();
    assertThrows(Disk.DirectoryLockedException.class, sim::lock);
    sim.crash(SimDisk.Loss.EVERYTHING, () -> 0);
    sim.lock();
  }

  @Test
  void onlyTheOwnerCanReadTheData(@TempDir Path parent) throws IOException {
    Path data = Files.createDirectory(parent.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (Disk disk = FileDisk.lock(data)) {
      Path old = Files.createFile(data.resolve("old"));
      Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));
      disk.open("old").close();
      disk.directory("wal").open("segment").close();
    }
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path path : paths.toList()) {
        assertEquals(
            Files.isDirectory(path) ? "rwx------" : "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
            path.toString());
      }
    }
  }
}
