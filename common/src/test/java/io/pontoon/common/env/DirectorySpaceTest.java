package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySpaceTest {
  @TempDir private Path directory;

  @Test
  void filesInMemoryLeaveRoomForTheProcess() {
    AtomicLong memory = new AtomicLong(DirectorySpace.MEMORY_KEPT + 1_000);
    DirectorySpace space = new DirectorySpace(directory, memory::get);
    assertEquals(1_000, space.freeBytes());
    assertTrue(space.totalBytes() < directory.toFile().getTotalSpace());
    memory.set(1_000);
    assertEquals(0, space.freeBytes());
  }

  @Test
  void aSmallFileSystemBoundsMuchMemory() {
    DirectorySpace space = new DirectorySpace(directory, () -> SystemMemory.UNKNOWN);
    assertTrue(space.freeBytes() <= directory.toFile().getTotalSpace());
  }
}
