package io.pontoon.node.wal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * WAL recovery does not verify the checksums of large entries. The later replay does, and must find
 * all damage.
 */
class WalLargeEntriesTest {
  private static final WalConfig CONFIG = WalConfig.of(77, 3).withSizes(32 << 10, 1 << 20, 4096);
  private static final String FIRST = Segment.nameOf(1);
  private static final int PAYLOAD = 4_500;

  private final SimDisk disk = new SimDisk();
  private final List<Integer> offsets = new ArrayList<>();
  private WalRig rig;

  /**
   * Writes four entries of group 1 to the first segment: one that is compacted away, one that a
   * later term overwrites, one that is marked as settled, and one that is not.
   */
  @BeforeEach
  void write() throws IOException {
    rig = new WalRig(disk, CONFIG, 5);
    rig.write(rig.entry(1, 1, 1, PAYLOAD), rig.entry(1, 2, 1, PAYLOAD));
    rig.write(rig.entry(1, 2, 2, PAYLOAD), rig.entry(1, 3, 2, PAYLOAD));
    rig.write(new WalModel.Settled(1, 2), new WalModel.Mark(1, 1, 1));
    for (long index = 1; rig.wal.status().segments() < 2; index++) {
      rig.write(rig.entry(2, index, 1, PAYLOAD));
    }
    try (var file = disk.open(FIRST)) {
      RecordReader record = new RecordReader(file, 1 << 20, RecordReader.window(file.size()));
      int at = Segment.Header.BYTES;
      for (int size; (size = record.peek(at, file.size())) > 0; at += size) {
        if (record.type == Record.ENTRY) {
          offsets.add(at);
        }
      }
    }
  }

  private void assertRefused(int record, int at, int bit) {
    SimDisk damaged = disk.copy();
    damaged.flip(FIRST, record + at, bit);
    String message =
        assertThrows(
                WalDamagedException.class,
                () ->
                    WalModel.describe(
                        Wal.open(damaged, CONFIG, rig.clock, rig.randomness(), WalListener.NONE)))
            .getMessage();
    assertTrue(message.contains(FIRST + " is damaged at byte " + record + ":"), message);
  }

  @Test
  void anIntactLogOpens() throws IOException {
    assertTrue(offsets.size() > 4);
    rig.reopen();
  }

  @Test
  void aDamagedPayloadIsRefused() {
    offsets.forEach(record -> assertRefused(record, PAYLOAD, 0));
  }

  @Test
  void everyDamagedBitOfAHeaderIsRefused() {
    for (int record : offsets) {
      for (int bit = 0; bit < 8 * Record.HEADER; bit++) {
        assertRefused(record, bit / 8, bit % 8);
      }
    }
  }
}
