package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.store.index.Digest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UndoJournalTest {
  private static final byte[] KEY = {'k'};
  private static final byte[] ONE = {1};

  /**
   * The size of the undo journal after {@code writes} one-byte writes, one change of the expiry and
   * one append.
   */
  private static long journalBytes(int length, int writes) {
    try (Keyspace keyspace = new Keyspace()) {
      keyspace.putString(KEY, 0, 1, new byte[length], 0, length, Keyspace.NO_EXPIRY);
      Digest before = keyspace.digest();
      UndoJournal journal = new UndoJournal(false, (_, _) -> null);
      keyspace.writer().keepsIn(journal);
      long entry = keyspace.find(KEY, 0, 1, 0);
      for (int i = 0; i < writes; i++) {
        entry = keyspace.writeValue(entry, i * 7 % length, ONE, 0, 1);
      }
      keyspace.growString(keyspace.expiry().setExpireAt(entry, 1_000), length + 10);
      long bytes = journal.bytes();
      keyspace.writer().keepsIn(null);
      journal.undo(keyspace, true);
      journal.close();
      assertEquals(before, keyspace.digest());
      KeyspaceChecks.assertSound(keyspace);
      return bytes;
    }
  }

  @Test
  void itsSizeDoesNotDependOnTheLengthOfAString() {
    assertEquals(journalBytes(1 << 10, 7), journalBytes(12 << 20, 7));
  }

  /** Some keys have a record before the flush, and some are made again after it. */
  @Test
  void aFlushIsCountedApartAndUndone() {
    try (Keyspace keyspace = new Keyspace()) {
      byte[] value = new byte[1_000];
      List<byte[]> keys =
          IntStream.range(0, 100).mapToObj(i -> new byte[] {'k', (byte) i}).toList();
      keys.forEach(key -> keyspace.putString(key, 0, 2, value, 0, 1_000, Keyspace.NO_EXPIRY));
      Digest before = keyspace.digest();
      Journals journals = keyspace.journals();
      journals.resume();
      for (int round = 0; round < 2; round++) {
        keyspace.writeValue(keyspace.find(keys.getFirst(), 0, 2, 0), 5, ONE, 0, 1);
        journals.flush(() -> keys.forEach(key -> keyspace.remove(key, 0, 2)));
        for (byte[] key : keys.subList(0, 3)) {
          keyspace.putString(key, 0, 2, value, 0, 700, Keyspace.NO_EXPIRY);
        }
      }
      journals.suspend();
      assertTrue(journals.flushedBytes() > 100_000);
      assertTrue(journals.suspendedBytes() - journals.flushedBytes() < 1_000);
      journals.endSuspended(false);
      assertEquals(0, journals.flushedBytes());
      assertEquals(before, keyspace.digest());
      KeyspaceChecks.assertSound(keyspace);
    }
  }

  @Test
  void manyWritesTakeAtMostTwiceTheString() {
    assertTrue(journalBytes(10_000, 100_000) < 2 * 10_000 + 200);
  }
}
