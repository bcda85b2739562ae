package io.pontoon.node.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WalReaderTest {
  private final SimDisk disk = new SimDisk();
  private WalRig rig;

  @BeforeEach
  void open() throws IOException {
    rig = new WalRig(disk, WalRig.SMALL, 1);
  }

  private List<WalEntry> readAll(int group, long first, long last) throws IOException {
    List<WalEntry> all = new ArrayList<>();
    while (first + all.size() <= last) {
      List<WalEntry> more = rig.wal.reader().read(group, first + all.size(), last, 1_000);
      assertTrue(more.size() > 0, "entry " + (first + all.size()) + " is missing");
      all.addAll(more);
    }
    return all;
  }

  private void assertReads(int group, List<WalModel.Entry> expected) throws IOException {
    List<WalEntry> read = readAll(group, 1, expected.size());
    assertEquals(expected.size(), read.size());
    for (int i = 0; i < read.size(); i++) {
      assertEquals(expected.get(i).index(), read.get(i).index());
      assertEquals(expected.get(i).term(), read.get(i).term());
      assertEquals(expected.get(i).kind(), read.get(i).kind());
      assertArrayEquals(expected.get(i).payload(), read.get(i).payload());
    }
  }

  @Test
  void readsTheLatestVersionOfEachEntryWhileTheLogGrowsAndAfterARestart() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    List<List<WalModel.Entry>> logs = List.of(new ArrayList<>(), new ArrayList<>());
    for (int term = 1; term <= 300; term++) {
      int group = random.nextInt(logs.size());
      List<WalModel.Entry> log = logs.get(group);
      if (random.nextInt(5) == 0) {
        log.subList(Math.max(0, log.size() - random.nextInt(6)), log.size()).clear();
      }
      int length = random.nextInt(20) == 0 ? 20_000 : random.nextInt(400);
      log.add(rig.entry(group, log.size() + 1, term, length));
      rig.write(log.getLast());
      assertReads(group, log);
    }
    rig.wal.close();
    rig.reopen();

    assertReads(0, logs.get(0));
    assertReads(1, logs.get(1));
  }

  @Test
  void stopsAtTheLastIndexAndAtTheSize() throws IOException {
    for (int index = 1; index <= 10; index++) {
      rig.write(rig.entry(1, index, 1, 100));
    }

    assertEquals(3, rig.wal.reader().read(1, 2, 4, 1 << 20).size());
    assertEquals(1, rig.wal.reader().read(1, 2, 10, 1).size());
  }

  @Test
  void hasNoEntriesThatWereReleased() throws IOException {
    for (int index = 1; index <= 100; index++) {
      rig.write(rig.entry(1, index, 1, 100));
    }
    rig.write(new WalModel.Mark(1, 60, 1));
    rig.wal.maintain();

    assertEquals(List.of(), rig.wal.reader().read(1, 60, 100, 1 << 20));
    assertEquals(List.of(), rig.wal.reader().read(2, 1, 100, 1 << 20));
    assertEquals(40, readAll(1, 61, 100).size());
  }

  @Test
  void neverReturnsADamagedEntry() throws IOException {
    rig.write(rig.entry(1, 1, 1, 100), rig.entry(1, 2, 1, 2_000));
    try (DiskFile file = disk.open(Segment.nameOf(1))) {
      file.write(ByteBuffer.wrap(new byte[64]), 1_000);
    }

    assertEquals(1, rig.wal.reader().read(1, 1, 2, 1 << 20).size());
    assertThrows(WalDamagedException.class, () -> rig.wal.reader().read(1, 2, 2, 1 << 20));
  }
}
