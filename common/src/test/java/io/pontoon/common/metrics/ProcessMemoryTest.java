package io.pontoon.common.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcessMemoryTest {
  /** Maps the JDK's module image, because a temporary file may be in shared memory. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void mappedFilesAreResidentButNotAnonymous() throws IOException {
    Path image = Path.of(System.getProperty("java.home"), "lib", "modules");
    long size = Files.size(image);
    try (Arena arena = Arena.ofConfined();
        FileChannel file = FileChannel.open(image)) {
      file.map(FileChannel.MapMode.READ_ONLY, 0, size, arena).load();
      long anonymous = ProcessMemory.anonymousBytes();
      assertTrue(anonymous > 0);
      assertTrue(ProcessMemory.residentBytes() - anonymous > size / 2);
    }
  }
}
