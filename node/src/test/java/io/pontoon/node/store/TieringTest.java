package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.tier.NodeTier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One keyspace with five times more data than memory. */
class TieringTest {
  private static final int MEMORY = 256 << 10;
  private static final int KEYS = 5 * MEMORY / 1024;

  private final SimDisk disk = new SimDisk();
  private final List<Exception> failures = new ArrayList<>();
  private final NodeTier tier = TestTier.limitedTo(MEMORY, disk, failures);
  private final Store store = new Store();
  private final Keyspace keyspace = store.keyspace;

  TieringTest() {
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
    assertEquals(0, tier.files().diskBytes());
  }

  private static String value(int key, int round) {
    return "%7d:%d".formatted(key, round % 10).repeat(111);
  }

  private void fill(int round) {
    for (int key = 0; key < KEYS; key++) {
      store.run("SET", "k" + key, value(key, round));
    }
  }

  private void assertValues(int round) {
    for (int key = 0; key < KEYS; key++) {
      assertEquals("$999 " + value(key, round), store.run("GET", "k" + key));
    }
  }

  private boolean isCold(int key) {
    return Cell.isStub(keyspace.cell(Damage.entry(keyspace, "k" + key)));
  }

  private String coldKey() {
    return "k" + IntStream.range(0, KEYS).filter(this::isCold).findFirst().orElseThrow();
  }

  private void sweepWhileDue() {
    keyspace.tiering().tick(0);
    for (int step = 0; tier.isShort() || tier.usage().collectableBytes() > 0; step++) {
      assertTrue(step < 1000, "the sweep does not end");
      keyspace.tiering().sweep(store.now);
    }
  }

  @Test
  void writersKeepTheMemoryBoundedByThemselves() {
    fill(0);
    assertTrue(tier.usage().hotBytes() <= MEMORY, tier.usage().toString());
    assertTrue(keyspace.memory().usedBytes() > 5 * MEMORY, "cold values count at their full size");
    assertValues(0);
  }

  @Test
  void valuesInUseStayHot() {
    int used = 40;
    for (int key = 0; key < KEYS; key++) {
      store.now += 1000;
      store.run("SET", "k" + key, value(key, 0));
      IntStream.range(0, used).forEach(each -> store.run("GET", "k" + each));
      sweepWhileDue();
    }
    assertEquals(0, IntStream.range(0, used).filter(this::isCold).count());
    assertTrue(isCold(used));
  }

  @Test
  void commandsOnKeysNeedNoDisk() {
    fill(0);
    for (int key = 0; key < KEYS; key++) {
      store.run("HSET", "h" + key / 16, "field" + key, "v".repeat(50));
    }
    long reads = tier.files().reads();
    store.run("KEYS", "*");
    for (int key = 0; key < KEYS; key++) {
      for (String name : List.of("k" + key, "h" + key / 16)) {
        store.run("MEMORY", "USAGE", name);
        store.run("TTL", name);
        store.run("TYPE", name);
      }
    }
    String key = coldKey();
    store.run("EXPIRE", key, "100");
    store.run("STRLEN", key);
    store.run("PERSIST", key);
    keyspace.digest();
    store.run("DEL", key, "h0", "h1", "h2");
    assertEquals(reads, tier.files().reads());
  }

  @Test
  void trimmingAListReadsOnlyItsTree() {
    IntStream.range(0, 2 * KEYS).forEach(key -> store.run("RPUSH", "list", value(key, 0)));
    long reads = tier.files().reads();
    store.run("LTRIM", "list", "-1", "-1");
    assertTrue(tier.files().reads() - reads < KEYS / 16, "reads: " + tier.files().reads());
    assertEquals("$999 " + value(2 * KEYS - 1, 0), store.run("LPOP", "list"));
  }

  @Test
  void garbageIsCollected() {
    for (int round = 0; round < 4; round++) {
      fill(round);
      assertTrue(disk.used() < 3 * 5 * MEMORY, "disk in use: " + disk.used());
    }
    assertValues(3);
    IntStream.range(0, KEYS).filter(key -> key % 5 > 0).forEach(key -> store.run("DEL", "k" + key));
    sweepWhileDue();
    assertTrue(disk.used() <= 2 * tier.usage().coldBytes() + MEMORY / 4, "disk: " + disk.used());
    assertEquals(disk.used(), tier.files().diskBytes());
  }

  @Test
  void aShortDiskCollectsFewFilesAtATime() {
    fill(0);
    long room = disk.used() / 6;
    disk.limit(disk.used() + room);
    tier.files().leaveFree(disk.used());
    tier.files().roomBytes();
    IntStream.range(0, KEYS).filter(key -> key % 5 > 1).forEach(key -> store.run("DEL", "k" + key));
    sweepWhileDue();
    assertFalse(tier.files().isFull());
    assertTrue(disk.used() <= 1.4 * tier.usage().coldBytes() + MEMORY, "disk: " + disk.used());
  }

  @Test
  void aSnapshotKeepsItsFilesThroughOverwritesAndAFlush() {
    fill(0);
    Digest before = keyspace.digest();
    try (Keyspace copy = new Keyspace();
        SnapshotCursor snapshot = keyspace.views().snapshot()) {
      ByteWriter block = new ByteWriter(4096);
      for (int blocks = 0; snapshot.next(block, 4096); blocks++) {
        copy.loader().load(block.array(), 0, block.length());
        if (blocks == 20) {
          fill(1);
          sweepWhileDue();
        } else if (blocks == 100) {
          store.run("FLUSHALL");
          assertFalse(disk.list().isEmpty());
        }
      }
      assertEquals(before, copy.digest());
      assertEquals(before, snapshot.digest());
    }
    assertEquals(List.of(), disk.list());
  }

  @Test
  void anUndoFindsTheFilesOfItsStubs() {
    fill(0);
    keyspace.journals().resume();
    fill(1);
    keyspace.journals().suspend();
    sweepWhileDue();
    keyspace.journals().endSuspended(false);
    assertValues(0);
  }

  @Test
  void aDamagedValueStopsTheProcess() {
    fill(0);
    assertValues(0);
    keyspace.tiering().tick(0);
    for (String file : disk.list()) {
      for (int at = disk.contents(file).length - 1; at >= 0; at -= 500) {
        disk.flip(file, at, 3);
      }
    }
    assertThrows(ColdReadError.class, () -> store.run("GET", coldKey()));
    assertTrue(failures.getFirst().getMessage().contains("is damaged"), failures.toString());
    try (SnapshotCursor snapshot = keyspace.views().snapshot()) {
      assertThrows(ColdReadError.class, () -> snapshot.next(new ByteWriter(16), 1 << 30));
    }
  }

  @Test
  void aFailedReadStopsTheProcess() {
    fill(0);
    disk.failReads();
    assertThrows(ColdReadError.class, () -> store.run("GET", coldKey()));
    assertEquals(1, failures.size());
  }

  @Test
  void aFullDiskLosesNothingAndLowersTheCapacity() {
    disk.limit(MEMORY);
    fill(0);
    assertValues(0);
    long used = keyspace.memory().usedBytes();
    assertTrue(tier.files().isFull());
    assertTrue(tier.capacity(used) < used);
    assertEquals(List.of(), failures);
  }

  @Test
  void theCapacityFallsBelowTheDataOnlyAtALimit() {
    assertEquals(10 * MEMORY, tier.capacity(0));
    for (int key = 0; key < KEYS * 4; key++) {
      store.run("SET", "small" + key, "value");
      long used = tier.usage().hotBytes();
      assertEquals(tier.fixedBytes() > MEMORY, tier.capacity(used) < used, "at " + used);
    }
    assertTrue(tier.fixedBytes() > MEMORY);
  }
}
