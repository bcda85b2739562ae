package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.store.memory.NativeBytes;
import io.pontoon.node.tier.NodeTier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values go cold whatever their size, and however they shrink or grow. */
class TieringSizesTest {
  private static final int MEMORY = 1 << 20;

  /** Longer than the memory. */
  private static final int HUGE = 3 * MEMORY;

  /** The rounding of cells, and the bytes between two reports. */
  private static final int PEAK = MEMORY + MEMORY / 8;

  private final SimDisk disk = new SimDisk();
  private final List<Exception> failures = new ArrayList<>();
  private final NodeTier tier = TestTier.withUsualLengths(MEMORY, disk, failures);
  private final Store store = new Store(new Limits(8 << 20, 8 << 20, 32 << 20));
  private final Keyspace keyspace = store.keyspace;

  TieringSizesTest() {
    keyspace.useTier(tier);
  }

  @AfterEach
  void nothingIsLeft() {
    if (failures.isEmpty()) {
      store.close();
    } else {
      keyspace.close();
    }
    assertEquals(List.of(), disk.list());
    assertEquals(TierUsage.NONE, tier.usage());
  }

  private String run(String... command) {
    String reply = store.run(command);
    assertTrue(keyspace.arena().usedBytes() <= PEAK, command[0] + ": " + tier.usage());
    return reply;
  }

  private void idle() {
    for (int tick = 0; tick < 40; tick++) {
      keyspace.tiering().tick(0);
    }
  }

  private boolean isCold(String key) {
    return Cell.isStub(keyspace.cell(Damage.entry(keyspace, key)));
  }

  private void setHuge(String key) {
    run("SETRANGE", key, "" + (HUGE - 3), "end");
    run("SETRANGE", key, "0", "begin");
  }

  @Test
  void valuesThatGrowLongStayWithinTheMemory() {
    for (int round = 1; round <= 2; round++) {
      keyspace.journals().begin();
      for (int key = 0; key < 80; key++) {
        run("SETBIT", "bits" + key, "" + 8L * round * 100_000, "1");
      }
      keyspace.journals().keep();
    }
    for (int key = 0; key < 80; key++) {
      assertEquals(":2", run("BITCOUNT", "bits" + key));
    }
  }

  @Test
  void valuesThatShrinkGoColdAgain() {
    for (int key = 0; key < 8_000; key++) {
      run("HSET", "h" + key, "large", "x".repeat(400), "small", "y".repeat(200));
    }
    for (int key = 0; key < 8_000; key++) {
      run("HDEL", "h" + key, "large");
    }
    assertTrue(tier.fixedBytes() < MEMORY, tier.usage().toString());
    assertEquals("$200 " + "y".repeat(200), run("HGET", "h0", "small"));
  }

  @Test
  void aHashOfVeryLargeFieldsGoesCold() {
    for (int field = 0; field < 16; field++) {
      run("HSET", "files", "f" + field, Integer.toHexString(field).repeat(600_000));
    }
    assertTrue(tier.fixedBytes() < MEMORY / 8, tier.usage().toString());
    idle();
    assertEquals("$600000 " + "a".repeat(600_000), run("HGET", "files", "f10"));
  }

  @Test
  void aLongValueIsChangedInPlaceUntilItIsIdle() {
    setHuge("bits");
    long written = tier.files().writtenBytes();
    for (int bit = 0; bit < 100; bit++) {
      run("SETBIT", "bits", "" + (1_000 + 100_003L * bit), "1");
      run("APPEND", "bits", "+");
      keyspace.tiering().tick(0);
    }
    assertEquals(written, tier.files().writtenBytes());
    assertTrue(keyspace.memory().usedBytes() > HUGE, "it counts at its full size");

    Digest digest = keyspace.digest();
    idle();
    assertTrue(isCold("bits"));
    assertEquals(digest, keyspace.digest());
    assertEquals("$4 end+", run("GETRANGE", "bits", "" + (HUGE - 3), "" + HUGE));
  }

  @Test
  void aPartOfALongValueIsReadAndVerifiedAlone() {
    setHuge("bits");
    idle();
    long read = tier.files().readBytes();
    assertEquals("$5 begin", run("GETRANGE", "bits", "0", "4"));
    assertTrue(tier.files().readBytes() - read < HUGE / 100);

    disk.flip(disk.list().getFirst(), HUGE / 2, 0);
    idle();
    assertEquals("$5 begin", run("GETRANGE", "bits", "0", "4"));
    assertThrows(ColdReadError.class, () -> run("BITCOUNT", "bits"));
    assertEquals(1, failures.size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLentValueOutlastsAChangeAndAFlush(boolean isCold) {
    setHuge("bits");
    if (isCold) {
      idle();
    }
    NativeBytes lent = keyspace.lendValue(Damage.entry(keyspace, "bits"), 0, HUGE);
    run("SETRANGE", "bits", "0", "other");
    idle();
    run("FLUSHALL");
    assertEquals(1, disk.list().size(), "the value is lent from its file");
    byte[] head = new byte[5];
    lent.read(0, head, 0, head.length);
    assertArrayEquals("begin".getBytes(StandardCharsets.US_ASCII), head);
    lent.release();
  }

  @Test
  void anUndoJournalKeepsLongValuesInFiles() {
    setHuge("bits");
    Digest before = keyspace.digest();
    keyspace.journals().begin();
    run("DEL", "bits");
    assertTrue(keyspace.journals().residentBytes() < MEMORY);
    keyspace.journals().undo();
    assertEquals(before, keyspace.digest());
    assertEquals("$5 begin", run("GETRANGE", "bits", "0", "4"));
  }

  @Test
  void aSnapshotOfLongValuesLoadsWithinTheMemory() {
    setHuge("cold");
    idle();
    setHuge("mapped");
    for (int key = 0; key < 40; key++) {
      run("SETRANGE", "medium" + key, "50000", "x".repeat(40_000));
    }
    SimDisk otherDisk = new SimDisk();
    NodeTier other = TestTier.withUsualLengths(MEMORY, otherDisk, failures);
    other.starting(true);
    Digest before = keyspace.digest();
    try (Keyspace copy = new Keyspace();
        SnapshotCursor snapshot = keyspace.views().snapshot()) {
      copy.useTier(other);
      run("SETRANGE", "mapped", "0", "later");
      run("DEL", "cold");
      ByteWriter block = new ByteWriter(4096);
      while (snapshot.next(block, 8192)) {
        copy.loader().load(block.array(), 0, block.length());
        assertTrue(copy.arena().usedBytes() <= MEMORY);
        keyspace.tiering().tick(0);
      }
      assertEquals(before, copy.digest());
      assertTrue(other.files().writtenBytes() < 2 * copy.memory().usedBytes());
    }
  }

  @Test
  void randomChangesOfAllSizesGiveTheSameStateAsWithoutTiering() {
    Random random = new Random(1);
    try (Store plain = new Store(new Limits(8 << 20, 8 << 20, 32 << 20))) {
      for (int step = 0; step < 1_500; step++) {
        boolean isUndone = random.nextInt(4) == 0;
        List.of(keyspace, plain.keyspace).forEach(each -> each.journals().begin());
        for (int i = random.nextInt(4); i >= 0; i--) {
          String[] command = randomCommand(random);
          assertEquals(plain.run(command), run(command), "step " + step);
        }
        for (Keyspace each : List.of(keyspace, plain.keyspace)) {
          if (isUndone) {
            each.journals().undo();
          } else {
            each.journals().keep();
          }
        }
        keyspace.tiering().tick(0);
      }
      assertEquals(plain.keyspace.digest(), keyspace.digest());
    }
  }

  private static String[] randomCommand(Random random) {
    String key = "k" + random.nextInt(30);
    String offset = "" + random.nextInt(1 << random.nextInt(20));
    String text = Integer.toString(random.nextInt(10)).repeat(1 << random.nextInt(17));
    return switch (random.nextInt(10)) {
      case 0 -> new String[] {"SET", key, text};
      case 1 -> new String[] {"APPEND", key, text};
      case 2, 3 -> new String[] {"SETRANGE", key, offset, text};
      case 4 -> new String[] {"GETRANGE", key, offset, offset + "0"};
      case 5 -> new String[] {"COPY", key, "k" + random.nextInt(30), "REPLACE"};
      case 6 -> new String[] {"EXPIRE", key, "1000"};
      case 7 -> new String[] {"HSET", "h", key, text};
      case 8 -> new String[] {"HDEL", "h", key};
      default -> new String[] {"DEL", key};
    };
  }
}
