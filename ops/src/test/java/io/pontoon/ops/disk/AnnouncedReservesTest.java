package io.pontoon.ops.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class AnnouncedReservesTest {
  private static final int OTHER_USER = 54_321;
  private static final String FILE = "pontoon-reserve-" + new UUID(1, 2);

  @Test
  void aReserveAppliesToItsVolumeUntilItIsWithdrawn(@TempDir Path dir) throws Exception {
    AnnouncedReserves node = new AnnouncedReserves(dir);
    node.announce(Map.of(dir, 7L, Path.of("/dev"), 9L));
    assertEquals(7, new AnnouncedReserves(dir).bytesAt(dir));

    node.announce(Map.of());
    assertEquals(0, new AnnouncedReserves(dir).bytesAt(dir));
  }

  @Test
  void processesWithPrivateTemporaryDirectoriesUseTheSharedPlace(@TempDir Path dir)
      throws Exception {
    Path ofNode = Files.createDirectory(dir.resolve("node"));
    Path ofTool = Files.createDirectory(dir.resolve("tool"));
    new AnnouncedReserves(dir, ofNode).announce(Map.of(dir, 7L));
    assertEquals(7, new AnnouncedReserves(dir, ofTool).bytesAt(dir));

    Path missing = dir.resolve("missing");
    new AnnouncedReserves(missing, ofNode).announce(Map.of(dir, 8L));
    assertEquals(8, new AnnouncedReserves(missing, ofNode).bytesAt(dir));
  }

  @Test
  void anotherUserCountsOnlyWithADirectoryOnTheVolume(@TempDir Path dir) throws Exception {
    assumeTrue(Files.getAttribute(dir, "unix:uid").equals(0), "only root can give files away");
    Path home = Files.createDirectory(dir.resolve("home"));
    Path file = Files.writeString(dir.resolve(FILE), line(dir, home.resolve("hidden")));
    Files.setAttribute(file, "unix:uid", OTHER_USER);
    assertEquals(0, new AnnouncedReserves(dir).bytesAt(dir));

    Files.setAttribute(home, "unix:uid", OTHER_USER);
    assertEquals(7, new AnnouncedReserves(dir).bytesAt(dir));
  }

  @Test
  void onlyTheFileOfAKilledProcessIsDeleted(@TempDir Path dir) throws Exception {
    for (String name : List.of(FILE, "pontoon-reserve-notes")) {
      Path file = Files.writeString(dir.resolve(name), line(dir, dir));
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }

    assertEquals(0, new AnnouncedReserves(dir).bytesAt(dir));
    assertArrayEquals(new String[] {"pontoon-reserve-notes"}, dir.toFile().list());
  }

  private static String line(Path volume, Path directory) {
    return AnnouncedReserves.volumeOf(volume) + " 7 " + directory + "\n";
  }
}
