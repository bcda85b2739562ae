package io.pontoon.node.store;

import io.pontoon.node.store.index.EntryVisitor;
import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.memory.KeyHash;

/** Entries chosen otherwise than by key: in the order of scans, by chance, or all of a slot. */
public final class KeyWalk {
  private static final int PICKS_BY_CHANCE = 256;

  /** A table is about a fifth full at least, so this many places nearly always include an entry. */
  private static final int PLACES_OF_PICK = 64;

  /** Among many keys of other databases, a walk finds one of so few sooner than sampling does. */
  private static final int FEW_KEYS = 16;

  /** A client's scan does not stop within a slot that has at most so many keys. */
  private static final int WHOLE_SLOT_KEYS = 512;

  private final Keyspace keyspace;
  private final HiddenSlots hidden;

  KeyWalk(Keyspace keyspace, HiddenSlots hidden) {
    this.hidden = hidden;
    this.keyspace = keyspace;
  }

  /**
   * Visits entries from {@code cursor} (0 to begin), about {@code count} of them; answers the
   * cursor to go on from, 0 at the end. A key that is there during the whole scan is visited at
   * least once, whatever comes and goes meanwhile. A cursor fits in 48 bits; one that was never
   * answered does no harm.
   */
  public long scan(long cursor, int count, EntryVisitor visitor) {
    if (cursor < 0 || cursor >= KeyIndex.KEYS_END) {
      return 0;
    }
    long position = hidden.isEmpty() ? cursor : behindHidden(cursor);
    if (hidden.isEmpty()) {
      position = keyspace.index().walk().scan(position, KeyIndex.KEYS_END, count, visitor);
    } else {
      int[] visited = new int[1];
      while (position < KeyIndex.KEYS_END && visited[0] < Math.max(1, count)) {
        int next = hidden.next((int) (position >>> KeyIndex.HASH_BITS));
        long end = next < 0 ? KeyIndex.KEYS_END : KeyIndex.position(next, 0);
        long reached =
            keyspace
                .index()
                .walk()
                .scan(
                    position,
                    end,
                    count - visited[0],
                    entry -> {
                      visited[0]++;
                      visitor.visit(entry);
                    });
        position = reached < end ? reached : behindHidden(end);
      }
    }
    return position >= KeyIndex.KEYS_END ? 0 : position;
  }

  /**
   * Where a client's scan continues. A position within a slot is only valid under the shared seed,
   * so a replica without it repeats the slot.
   */
  public long resume(long cursor) {
    return keyspace.hasSharedSeed() ? cursor : cursor >>> KeyIndex.HASH_BITS << KeyIndex.HASH_BITS;
  }

  /**
   * Continues from a cursor that {@link #scan} has just returned to the next multiple of {@code
   * step}, a power of two below 2^34. In a small slot, or without the shared seed, it continues to
   * the slot's end, since the order of slots is always the same on all replicas. Returns that
   * cursor, or 0 at the end.
   */
  public long alignScan(long cursor, long step, EntryVisitor visitor) {
    boolean isSmall =
        keyspace.index().slotSize((int) (cursor >>> KeyIndex.HASH_BITS)) <= WHOLE_SLOT_KEYS;
    long unit = isSmall || !keyspace.hasSharedSeed() ? 1L << KeyIndex.HASH_BITS : step;
    long aligned = Math.ceilDiv(cursor, unit) * unit;
    keyspace.index().walk().visitRange(cursor, aligned, visitor);
    return aligned >= KeyIndex.KEYS_END ? 0 : aligned;
  }

  /** The position, or where the next slot begins that is not hidden. */
  private long behindHidden(long position) {
    int slot = (int) (position >>> KeyIndex.HASH_BITS);
    return hidden.contains(slot) ? KeyIndex.position(hidden.nextVisible(slot), 0) : position;
  }

  /** As {@link #scan}, within one slot: 0 begins, and 0 is answered at its end. */
  public long scanSlot(int slot, long cursor, int count, EntryVisitor visitor) {
    long from = Math.max(cursor, KeyIndex.position(slot, 0));
    long end = KeyIndex.position(slot, -1) + 1;
    if (from >= end || keyspace.index().slotSize(slot) == 0) {
      return 0;
    }
    long position = keyspace.index().walk().scan(from, end, count, visitor);
    return position >= end ? 0 : position;
  }

  /** As {@link #scanSlot}, the slot's pages too. */
  public long scanEntries(int slot, long cursor, int count, EntryVisitor visitor) {
    if (cursor < KeyIndex.KEYS_END) {
      long next = scanSlot(slot, cursor, count, visitor);
      return next == 0 && keyspace.index().slotSize(Pages.part(slot)) > 0
          ? KeyIndex.position(Pages.part(slot), 0)
          : next;
    }
    return scanSlot(Pages.part(slot), cursor, count, visitor);
  }

  /**
   * Removes up to {@code max} keys and pages of a slot; returns how many: fewer than {@code max}
   * means that the slot is empty now.
   */
  public int clearSlot(int slot, int max) {
    long[] batch = new long[Math.clamp(max, 1, 256)];
    int removed = 0;
    while (removed < max && slotEntries(slot) > 0) {
      int wanted = Math.min(batch.length, max - removed);
      int[] found = new int[1];
      long cursor = 0;
      do {
        cursor =
            scanEntries(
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

  /**
   * A live entry of a numbered database chosen by {@code random}, each about as likely; {@link
   * Keyspace#ABSENT} when there is none. Alike only on the same replica.
   */
  public long pick(int database, long random, long now) {
    long keys = keyspace.databases().size(database);
    if (keys == 0) {
      return Keyspace.ABSENT;
    }
    long tries = PICKS_BY_CHANCE + (keys > FEW_KEYS ? 8 * keyspace.index().size() / keys : 0);
    long chance = random;
    for (long i = 0; i < tries; i++) {
      long entry = keyspace.index().sample(chance = KeyHash.mix(chance + i), PLACES_OF_PICK);
      if (entry != Keyspace.ABSENT && isCandidate(entry, database, now)) {
        return entry;
      }
    }
    return aliveAt(Math.unsignedMultiplyHigh(chance, Math.min(keys, FEW_KEYS)), database, now);
  }

  private boolean isCandidate(long entry, int database, long now) {
    return keyspace.databases().of(entry) == database
        && isSeen(entry)
        && keyspace.expiry().isAlive(entry, now);
  }

  private boolean isSeen(long entry) {
    if (hidden.isEmpty()) {
      return true;
    }
    byte[] key = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, key, 0);
    return !hidden.contains(keyspace.rules().slot(key));
  }

  /** The live entry behind so many others of its database, or the last if there are fewer. */
  private long aliveAt(long rank, int database, long now) {
    long[] found = {Keyspace.ABSENT};
    long[] left = {rank + 1};
    for (long position = 0; position < KeyIndex.KEYS_END && left[0] > 0; ) {
      position =
          keyspace
              .index()
              .walk()
              .scan(
                  position,
                  KeyIndex.KEYS_END,
                  64,
                  entry -> {
                    if (left[0] > 0 && isCandidate(entry, database, now)) {
                      found[0] = entry;
                      left[0]--;
                    }
                  });
    }
    return found[0];
  }

  /** As {@link #scan}, but it ends before {@code endSlot}. No slot on the way may be hidden. */
  public long scanTo(int endSlot, long cursor, int count, EntryVisitor visitor) {
    long end = KeyIndex.position(endSlot, 0);
    long position = keyspace.index().walk().scan(cursor, end, count, visitor);
    return position >= end ? 0 : position;
  }

  /**
   * An entry chosen by {@code random}, each about as likely, of any database and whether it is
   * alive or hidden; {@link Keyspace#ABSENT} now and then, and when there is none. Quick.
   */
  public long sample(long random) {
    return keyspace.index().size() == 0 ? Keyspace.ABSENT : keyspace.index().sample(random);
  }

  /** Keys held of one slot, clients' sessions not counted. */
  public int slotSize(int slot) {
    return keyspace.index().slotSize(slot) - keyspace.writer().databases().sessions(slot);
  }

  /** Keys and pages held of one slot. */
  public int slotEntries(int slot) {
    return keyspace.index().slotSize(slot) + keyspace.index().slotSize(Pages.part(slot));
  }
}
