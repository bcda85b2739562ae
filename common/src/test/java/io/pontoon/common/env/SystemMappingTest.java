package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@NullMarked
class SystemMappingTest {
  private static final int MADV_POPULATE_READ = 22;
  private static final int BYTES = 1 << 20;

  @Test
  void onlyAnUnreadablePageIsADiskError(@TempDir Path directory) throws IOException {
    Assumptions.assumeTrue(FileSpace.advise(0, 0, MADV_POPULATE_READ), "needs Linux 5.14");
    int unmapped = FileSpace.adviceError(0, BYTES, MADV_POPULATE_READ);
    assertNotEquals(0, unmapped);
    assertFalse(SystemMapping.isUnreadable(unmapped), "errno " + unmapped);

    try (Disk disk = Disk.lock(directory);
        DiskFile file = disk.open("values")) {
      file.reserve(BYTES);
      FileMapping mapping = file.map(BYTES, false);
      mapping.load(0, BYTES);
      file.truncate(0);
      assertThrows(IOException.class, () -> mapping.load(0, BYTES));
      mapping.close();
    }
  }
}
