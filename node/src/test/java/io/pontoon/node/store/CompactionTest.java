package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.Compactor;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction returns the memory of deleted values, and has no other visible effect. */
class CompactionTest {
  private static final int MEGABYTE = 1 << 20;
  private static final byte[] BYTES = new byte[MEGABYTE];

  private final Keyspace keyspace = new Keyspace();
  private final KeyspaceMemory memory = keyspace.memory();
  private final Compactor compactor = keyspace.compactor();

  static {
    new SplittableRandom(1).nextBytes(BYTES);
  }

  @AfterEach
  void close() {
    KeyspaceChecks.checkAndClose(keyspace);
  }

  private static void put(Keyspace to, int number, int length) {
    byte[] key = ("key" + number).getBytes(US_ASCII);
    to.putString(key, 0, key.length, BYTES, number % 1000, length, Keyspace.NO_EXPIRY);
  }

  private static void remove(Keyspace from, int number) {
    byte[] key = ("key" + number).getBytes(US_ASCII);
    from.remove(key, 0, key.length);
  }

  /** Writes 20 MB, and deletes nine keys of ten. */
  private void fragment(int length) {
    int keys = 20 * MEGABYTE / length;
    for (int i = 0; i < keys; i++) {
      put(keyspace, i, length);
    }
    for (int i = 0; i < keys; i++) {
      if (i % 10 != 0) {
        remove(keyspace, i);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000, 5_500, 13_000, 20_000, 100_000, 300_000})
  void aPassReturnsTheHolesAndNeedsNoMoreMemory(int length) {
    fragment(length);
    Digest digest = keyspace.digest();
    long used = memory.usedBytes();
    long resident = memory.residentBytes();
    compactor.begin();
    while (compactor.step()) {
      assertTrue(memory.residentBytes() <= resident + MEGABYTE / 2);
    }
    assertEquals(digest, keyspace.digest());
    assertEquals(used, memory.usedBytes());
    assertEquals(0, memory.reclaimableBytes());
    assertTrue(memory.residentBytes() < 1.08 * used, memory.residentBytes() + " for " + used);
  }

  @Test
  void aCompactArenaHasNothingToMove() {
    fragment(1_000);
    compactor.run();
    long moved = compactor.movedCells();
    assertTrue(moved > 0);
    compactor.run();
    assertEquals(moved, compactor.movedCells());
  }

  @Test
  void aMovedKeyKeepsItsAccessTime() {
    byte[] key = "key0".getBytes(US_ASCII);
    put(keyspace, 0, 100);
    keyspace.use().touch(keyspace.find(key, 0, key.length, 0), 1_700_000_000_000L);
    assertTrue(compactor.moveAll());
    long entry = keyspace.find(key, 0, key.length, 0);
    assertEquals(5, keyspace.use().idleSeconds(entry, 1_700_000_005_000L));
  }

  /**
   * Compares the compacted keyspace with a second one that gets the same writes and is never
   * compacted.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void snapshotsChecksumsAndUndoAreUnaffected(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    try (Keyspace plain = new Keyspace()) {
      Runnable work =
          () -> {
            int number = random.nextInt(3_000);
            int length = random.nextInt(1 << random.nextInt(4, 17));
            if (random.nextInt(3) == 0) {
              put(keyspace, number, length);
              put(plain, number, length);
            } else {
              remove(keyspace, number);
              remove(plain, number);
            }
            compactor.begin();
            compactor.step();
          };
      for (int round = 0; round < 4; round++) {
        for (int i = 0; i < 3_000; i++) {
          put(keyspace, i, 50 + round * 300);
          put(plain, i, 50 + round * 300);
        }
        Digest before = plain.digest();
        DigestWalk walk = keyspace.views().digestWalk();
        try (SnapshotCursor snapshot = keyspace.views().snapshot()) {
          ByteWriter block = new ByteWriter(1024);
          for (int blocks = 0; snapshot.next(block, 1024); blocks++) {
            walk.go(1024);
            work.run();
            work.run();
            if (blocks % 100 == 0) {
              compactor.moveAll();
            }
          }
          assertEquals(before, snapshot.digest());
        }
        walk.go(Long.MAX_VALUE);
        assertEquals(before, walk.digest());

        keyspace.journals().resume();
        for (int i = 0; i < 3_000; i += 2) {
          put(keyspace, i, 10);
        }
        keyspace.journals().suspend();
        assertTrue(compactor.moveAll());
        keyspace.journals().endSuspended(false);
        assertEquals(plain.digest(), keyspace.runningDigest(Digest::hash));
      }
    }
  }

  @Test
  void aFlushDuringAPassEndsIt() {
    fragment(1_000);
    compactor.begin();
    while (compactor.movedCells() == 0) {
      assertTrue(compactor.step());
    }
    keyspace.clear();
    put(keyspace, 1, 1_000);
    compactor.run();
    assertFalse(compactor.isRunning());
    assertTrue(memory.residentBytes() < MEGABYTE / 4);
  }

  @Test
  void flushedKeysStayResidentWhileASnapshotReadsThem() {
    fragment(1_000);
    try (SnapshotCursor snapshot = keyspace.views().snapshot()) {
      keyspace.clear();
      assertTrue(memory.slackBytes() > 20 * MEGABYTE);
      assertEquals(memory.slackBytes(), snapshot.ownedBytes());
    }
    assertEquals(0, memory.slackBytes());
  }
}
