package io.pontoon.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TempDirectoryTest {
  private static final Path BUILD = Path.of("target").toAbsolutePath();
  private static final Path MISSING = BUILD.resolve("missing");

  @Test
  void theNamedDirectoryWinsOverTheOutputsOwn() {
    assertEquals(BUILD, TempDirectory.beside(Path.of("target", "dump.rdb"), null));
    assertEquals(MISSING, TempDirectory.beside(Path.of("target", "dump.rdb"), MISSING));
  }

  @Test
  void aDirectoryInMemoryIsTheLastResort() throws IOException {
    Path memory = Path.of("/dev/shm");
    assumeTrue(Files.isWritable(memory) && Files.getFileStore(memory).type().equals("tmpfs"));

    assertEquals(BUILD, TempDirectory.best(List.of(MISSING, memory, BUILD)));
    assertEquals(memory, TempDirectory.best(List.of(MISSING, memory)));
    assertEquals(MISSING, TempDirectory.best(List.of(MISSING)));
  }
}
