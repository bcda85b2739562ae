package io.pontoon.node.store;

import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.memory.KeyHash;

/** Entries chosen otherwise than by key: in the order of scans, by chance, or all of a slot. */
public final class KeyWalk {
  private static final int PICKS_BY_CHANCE = 256;

  /** A client's scan does not stop within a slot that has at most so many keys. */
  private static final int WHOLE_SLOT_KEYS = 512;

  private final Keyspace keyspace;

  KeyWalk(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** See {@link Keyspace#scan}. */
  public long scan(
      KeyIndex index, HiddenSlots hidden, long cursor, int count, Keyspace.EntryVisitor visitor) {
    if (cursor < 0 || cursor >= KeyIndex.KEYS_END) {
      return 0;
    }
    long position = hidden.isEmpty() ? cursor : behindHidden(hidden, cursor);
    if (hidden.isEmpty()) {
      position = index.walk().scan(position, KeyIndex.KEYS_END, count, visitor);
    } else {
      int[] visited = new int[1];
      while (position < KeyIndex.KEYS_END && visited[0] < Math.max(1, count)) {
        int next = hidden.next((int) (position >>> KeyIndex.HASH_BITS));
        long end = next < 0 ? KeyIndex.KEYS_END : KeyIndex.position(next, 0);
        long reached =
            index
                .walk()
                .scan(
                    position,
                    end,
                    count - visited[0],
                    entry -> {
                      visited[0]++;
                      visitor.visit(entry);
                    });
        position = reached < end ? reached : behindHidden(hidden, end);
      }
    }
    return position >= KeyIndex.KEYS_END ? 0 : position;
  }

  /** See {@link Keyspace#alignScan}. */
  long align(KeyIndex index, long cursor, long step, Keyspace.EntryVisitor visitor) {
    boolean isSmall = index.slotSize((int) (cursor >>> KeyIndex.HASH_BITS)) <= WHOLE_SLOT_KEYS;
    long unit = isSmall ? 1L << KeyIndex.HASH_BITS : step;
    long aligned = Math.ceilDiv(cursor, unit) * unit;
    index.walk().visitRange(cursor, aligned, visitor);
    return aligned >= KeyIndex.KEYS_END ? 0 : aligned;
  }

  /** The position, or where the next slot begins that is not hidden. */
  private static long behindHidden(HiddenSlots hidden, long position) {
    int slot = (int) (position >>> KeyIndex.HASH_BITS);
    return hidden.contains(slot) ? KeyIndex.position(hidden.nextVisible(slot), 0) : position;
  }

  /** See {@link Keyspace#scanSlot}. */
  long scanSlot(KeyIndex index, int slot, long cursor, int count, Keyspace.EntryVisitor visitor) {
    long from = Math.max(cursor, KeyIndex.position(slot, 0));
    long end = KeyIndex.position(slot, -1) + 1;
    if (from >= end || index.slotSize(slot) == 0) {
      return 0;
    }
    long position = index.walk().scan(from, end, count, visitor);
    return position >= end ? 0 : position;
  }

  /** See {@link Keyspace#scanEntries}. */
  public long scanEntries(
      KeyIndex index, int slot, long cursor, int count, Keyspace.EntryVisitor visitor) {
    if (cursor < KeyIndex.KEYS_END) {
      long next = scanSlot(index, slot, cursor, count, visitor);
      return next == 0 && index.slotSize(Pages.part(slot)) > 0
          ? KeyIndex.position(Pages.part(slot), 0)
          : next;
    }
    return scanSlot(index, Pages.part(slot), cursor, count, visitor);
  }

  /** See {@link Keyspace#clearSlot}. */
  public int clearSlot(int slot, int max) {
    long[] batch = new long[Math.clamp(max, 1, 256)];
    int removed = 0;
    while (removed < max && keyspace.slotEntries(slot) > 0) {
      int wanted = Math.min(batch.length, max - removed);
      int[] found = new int[1];
      long cursor = 0;
      do {
        cursor =
            keyspace.scanEntries(
                slot,
                cursor,
                wanted,
                entry -> {
                  if (found[0] < wanted) {
                    batch[found[0]++] = entry;
                  }
                });
      } while (cursor != 0 && found[0] == 0);
      for (int i = 0; i < found[0]; i++) {
        // Removing one entry moves no other: these handles stay good.
        keyspace.removeEntry(batch[i]);
      }
      removed += found[0];
    }
    return removed;
  }

  /** See {@link Keyspace#pick}. */
  long pick(KeyIndex index, HiddenSlots hidden, int database, long random, long now) {
    long chance = random;
    for (int i = 0; i < PICKS_BY_CHANCE; i++) {
      long entry = index.sample(chance = KeyHash.mix(chance + i));
      if (entry != Keyspace.ABSENT
          && keyspace.database(entry) == database
          && isSeen(hidden, entry)
          && keyspace.isAlive(entry, now)) {
        return entry;
      }
    }
    return firstAlive(index, hidden, database, now);
  }

  private boolean isSeen(HiddenSlots hidden, long entry) {
    if (hidden.isEmpty()) {
      return true;
    }
    byte[] key = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, key, 0);
    return !hidden.contains(keyspace.rules().slot(key));
  }

  private long firstAlive(KeyIndex index, HiddenSlots hidden, int database, long now) {
    long[] found = new long[1];
    for (long position = 0; position < KeyIndex.KEYS_END && found[0] == Keyspace.ABSENT; ) {
      position =
          index
              .walk()
              .scan(
                  position,
                  KeyIndex.KEYS_END,
                  64,
                  entry -> {
                    if (found[0] == Keyspace.ABSENT
                        && keyspace.database(entry) == database
                        && isSeen(hidden, entry)
                        && keyspace.isAlive(entry, now)) {
                      found[0] = entry;
                    }
                  });
    }
    return found[0];
  }
}
