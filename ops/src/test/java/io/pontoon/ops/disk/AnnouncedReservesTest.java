package io.pontoon.ops.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class AnnouncedReservesTest {
  @Test
  void aReserveAppliesToItsVolumeUntilItIsWithdrawn(@TempDir Path dir) throws Exception {
    long volume = AnnouncedReserves.volumeOf(dir);
    new AnnouncedReserves(dir).announce(Map.of(volume, 7L, volume + 1, 9L));
    assertEquals(7, new AnnouncedReserves(dir).bytesAt(dir));

    new AnnouncedReserves(dir).announce(Map.of());
    assertEquals(0, new AnnouncedReserves(dir).bytesAt(dir));
  }

  @Test
  void onlyTheFileOfAKilledProcessIsDeleted(@TempDir Path dir) throws Exception {
    String line = AnnouncedReserves.volumeOf(dir) + " 7\n";
    Files.writeString(dir.resolve("pontoon-reserve-999999999"), line);
    Files.writeString(dir.resolve("pontoon-reserve-notes"), line);

    assertEquals(0, new AnnouncedReserves(dir).bytesAt(dir));
    assertArrayEquals(new String[] {"pontoon-reserve-notes"}, dir.toFile().list());
  }
}
