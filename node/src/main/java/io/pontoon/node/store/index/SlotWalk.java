package io.pontoon.node.store.index;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.memory.CellArena;
import java.util.function.IntConsumer;
import java.util.function.LongUnaryOperator;

/**
 * A {@link KeyIndex} walked in the order of its positions: by scans, snapshots and the sweep of
 * what has expired. Changes no entry, though {@link #relocate} moves them.
 */
public final class SlotWalk {
  private final KeyIndex index;
  private final CellArena arena;

  SlotWalk(KeyIndex index, CellArena arena) {
    this.index = index;
    this.arena = arena;
  }

  /**
   * Visits entries from {@code position} on, about {@code count}; returns the position to go on
   * from, {@link KeyIndex#END} when none is left. All entries before an answered position were
   * visited by this or earlier calls, but for those that came meanwhile.
   */
  public long scan(long position, int count, EntryVisitor visitor) {
    return scan(position, KeyIndex.END, count, visitor);
  }

  /** As above, up to a position where a slot begins. */
  public long scan(long position, long end, int count, EntryVisitor visitor) {
    return scan(position, end, count, visitor, null);
  }

  /**
   * As {@link #scan}, but replaces each entry by the cell that {@code moved} returns for it, and
   * lets a compaction move the tables on the way.
   */
  public long relocate(long position, int count, LongUnaryOperator moved) {
    return scan(position, KeyIndex.END, count, null, moved);
  }

  /** Exactly one of {@code visitor} and {@code moved} is null. */
  private long scan(
      long position, long end, int count, EntryVisitor visitor, LongUnaryOperator moved) {
    int left = Math.max(1, count);
    while (position < end) {
      int slot = (int) (position >>> KeyIndex.HASH_BITS);
      if (index.slotSize(slot) == 0) {
        position = Math.min(end, (long) index.skipEmpty(slot + 1) << KeyIndex.HASH_BITS);
        continue;
      }
      long hash = position << 64 - KeyIndex.HASH_BITS;
      long table = moved == null ? index.table(slot, hash) : index.relocateTable(slot, hash);
      int capacity = BucketTable.capacity(table);
      int depth = BucketTable.depth(table);
      int from = BucketTable.tag(hash, depth);
      int place = (int) Math.min(capacity, (long) BucketTable.home(from, capacity) + left);
      int to = place >= capacity ? 1 << BucketTable.TAG_BITS : BucketTable.tagFrom(place, capacity);
      // Deeper than this a position cannot tell every tag: round up to the next it can.
      int lost = depth - (KeyIndex.HASH_BITS - BucketTable.TAG_BITS);
      if (lost > 0) {
        to = (int) Math.min(1L << BucketTable.TAG_BITS, (to + (1L << lost) - 1) >>> lost << lost);
      }
      left -= visit(table, from, to, visitor, moved);
      long tableStart = position & -(1L << KeyIndex.HASH_BITS - depth);
      position = tableStart + (lost > 0 ? (long) to >>> lost : (long) to << -lost);
      if (left <= 0) {
        break;
      }
    }
    return position;
  }

  /** Visits all entries from {@code position} up to {@code end}, which are within one slot. */
  public void visitRange(long position, long end, EntryVisitor visitor) {
    int slot = (int) (position >>> KeyIndex.HASH_BITS);
    while (position < end && index.slotSize(slot) > 0) {
      long hash = position << 64 - KeyIndex.HASH_BITS;
      long table = index.table(slot, hash);
      int depth = BucketTable.depth(table);
      position = behindTable(position);
      int to =
          position <= end
              ? 1 << BucketTable.TAG_BITS
              : BucketTable.tag(end << 64 - KeyIndex.HASH_BITS, depth);
      visit(table, BucketTable.tag(hash, depth), to, visitor, null);
    }
  }

  /**
   * Visits entries whose time is up in the table at {@code position}, and learns anew when its next
   * one is due. Returns how many entries it looked at.
   */
  int expired(long position, long now, EntryVisitor visitor) {
    int slot = (int) (position >>> KeyIndex.HASH_BITS);
    if (index.slotSize(slot) == 0) {
      return 0;
    }
    long table = index.table(slot, position << 64 - KeyIndex.HASH_BITS);
    long at = arena.address(BucketTable.cell(table));
    if (BucketTable.bound(at) > now) {
      return 0;
    }
    if (BucketTable.expiring(at) == 0) {
      BucketTable.bound(at, Long.MAX_VALUE);
      return 0;
    }
    BucketTable.bound(at, expiredIn(table, at, now, visitor));
    return BucketTable.count(at);
  }

  /** The position behind the table at {@code position}. */
  long behindTable(long position) {
    int slot = (int) (position >>> KeyIndex.HASH_BITS);
    int depth =
        index.slotSize(slot) == 0
            ? 0
            : BucketTable.depth(index.table(slot, position << 64 - KeyIndex.HASH_BITS));
    return (position & -(1L << KeyIndex.HASH_BITS - depth)) + (1L << KeyIndex.HASH_BITS - depth);
  }

  /** Lifts the slot's bound to what its tables know. */
  void settleExpiry(int slot) {
    long bound = Long.MAX_VALUE;
    long end = KeyIndex.position(slot, -1) + 1;
    for (long position = KeyIndex.position(slot, 0);
        position < end && index.slotSize(slot) > 0;
        position = behindTable(position)) {
      bound =
          Math.min(
              bound,
              BucketTable.bound(
                  arena.address(
                      BucketTable.cell(index.table(slot, position << 64 - KeyIndex.HASH_BITS)))));
    }
    index.expiry().set(slot, bound);
  }

  public int largestTable() {
    int largest = 0;
    for (long position = 0; position < KeyIndex.END; position = behindTable(position)) {
      if (index.slotSize((int) (position >>> KeyIndex.HASH_BITS)) > 0) {
        long table =
            index.table(
                (int) (position >>> KeyIndex.HASH_BITS), position << 64 - KeyIndex.HASH_BITS);
        largest = Math.max(largest, BucketTable.count(arena.address(BucketTable.cell(table))));
      }
    }
    return largest;
  }

  private long expiredIn(long table, long at, long now, EntryVisitor visitor) {
    long bound = Long.MAX_VALUE;
    for (int place = BucketTable.capacity(table) - 1; place >= 0; place--) {
      long word = BucketTable.word(at, place);
      if (word != 0) {
        long expireAt = Cell.expireAt(arena.address(BucketTable.entryOf(word)));
        if (expireAt != Cell.NO_EXPIRY) {
          bound = Math.min(bound, expireAt);
          if (expireAt <= now) {
            visitor.visit(BucketTable.entryOf(word));
          }
        }
      }
    }
    return bound;
  }

  private int visit(long table, int from, int to, EntryVisitor visitor, LongUnaryOperator moved) {
    long at = arena.address(BucketTable.cell(table));
    int capacity = BucketTable.capacity(table);
    int first = BucketTable.home(from, capacity);
    int last = BucketTable.home(to - 1, capacity);
    int visited = 0;
    int place = first;
    // On past the last home while the chain goes on: probing may have pushed entries there, around
    // the end too.
    for (int steps = 0; steps < capacity; steps++) {
      long word = BucketTable.word(at, place);
      if (word == 0 && steps >= last - first) {
        break;
      }
      if (word != 0 && BucketTable.tagOf(word) >= from && BucketTable.tagOf(word) < to) {
        if (moved == null) {
          visitor.visit(BucketTable.entryOf(word));
        } else {
          BucketTable.replaceAt(at, place, moved.applyAsLong(BucketTable.entryOf(word)));
        }
        visited++;
      }
      place = place + 1 == capacity ? 0 : place + 1;
    }
    return visited;
  }

  /** Visits the slots, and the parts for their pages, that have entries. */
  public void forEachUsedPart(IntConsumer visitor) {
    for (int part = index.skipEmpty(0); part < 2 * Slots.COUNT; part = index.skipEmpty(part + 1)) {
      if (index.slotSize(part) > 0) {
        visitor.accept(part);
      }
    }
  }

  /** The capacity of the cells of all tables. */
  public long tableBytes() {
    long[] bytes = {0};
    forEachUsedPart(part -> {
      long end = KeyIndex.position(part + 1, 0);
      for (long at = KeyIndex.position(part, 0); at < end; at = behindTable(at)) {
        long table = index.table(part, at << 64 - KeyIndex.HASH_BITS);
        bytes[0] += arena.capacity(BucketTable.cell(table));
      }
    });
    return bytes[0];
  }

  /** Whether the sweep will find an expiring entry when it is due. */
  public boolean isScheduled(int slot, long hash, long cell) {
    long at = arena.address(BucketTable.cell(index.table(slot, hash)));
    long due = Cell.expireAt(cell);
    return slot < Slots.COUNT
        && BucketTable.expiring(at) > 0
        && BucketTable.bound(at) <= due
        && index.expiry().earliest(slot) <= due
        && index.expiry().earliest() <= due;
  }
}
