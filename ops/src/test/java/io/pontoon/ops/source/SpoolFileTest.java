package io.pontoon.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SpoolFileTest {
  private long reservedBytes;

  @Test
  void itLeavesTheReserveOfANode(@TempDir Path dir) {
    byte[] bytes = new byte[1 << 20];
    try (SpoolFile file = new SpoolFile(dir, _ -> reservedBytes)) {
      file.append(bytes, 0, bytes.length);
      reservedBytes = dir.toFile().getTotalSpace();

      String said =
          String.valueOf(
              assertThrows(SourceException.class, () -> file.append(bytes, 0, bytes.length))
                  .getMessage());
      assertTrue(said.contains("that the node reserves") && said.contains("--temp-dir"), said);
      assertEquals(bytes.length, file.length());
    }
  }
}
