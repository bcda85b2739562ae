package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.store.index.Digest;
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

  @Test
  void manyWritesTakeAtMostTwiceTheString() {
    assertTrue(journalBytes(10_000, 100_000) < 2 * 10_000 + 200);
  }
}
