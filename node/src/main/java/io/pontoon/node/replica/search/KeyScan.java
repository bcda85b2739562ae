package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** A resumable walk over the keys of one slot, which passes each to the feeds that want it. */
@NullMarked
final class KeyScan {
  private static final int SCANNED_AT_ONCE = 64;
  private static final byte[] NO_BYTES = {};

  private record Found(Feed feed, String key) {}

  private final GroupIndexes owner;
  private final Keyspace keyspace;
  private final Predicate<Feed> wants;
  private final ArrayDeque<Found> found = new ArrayDeque<>(0);
  private int slot = -1;
  private long cursor;

  /** Identifies the key order for which the cursor is valid. */
  private long order;

  KeyScan(GroupIndexes owner, Predicate<Feed> wants) {
    this.owner = owner;
    this.keyspace = owner.state().keyspace();
    this.wants = wants;
  }

  /** The slot that is being scanned; -1 between two slots. */
  int slot() {
    return slot;
  }

  void cancel() {
    slot = -1;
    cursor = 0;
    found.clear();
  }

  /**
   * Whether the index of the next found key can take it now. If {@code isUrgent} is set, a query is
   * waiting, so the scan continues even though many vectors are not yet linked into their graph.
   */
  boolean canContinue(boolean isUrgent) {
    Found next = found.peek();
    return next == null
        || next.feed.isRetired()
        || ((isUrgent || !next.feed.index().isCongested()) && next.feed.index().claim());
  }

  /** Begins or continues a slot, and returns whether all its keys are read. */
  boolean scan(int wanted, Slice slice, boolean isUrgent) {
    while (readFound(slice, isUrgent)) {
      if ((slot >= 0 && cursor == 0)
          || keyspace.walk().slotSize(wanted) == 0
          || !owner.backfill().isReadable(wanted)) {
        cancel();
        return true;
      }
      if (!slice.take(Slice.KEY)) {
        return false;
      }
      long present = keyspace.hash(NO_BYTES, 0, 0);
      cursor =
          keyspace
              .walk()
              .scanSlot(wanted, present == order ? cursor : 0, SCANNED_AT_ONCE, this::visit);
      slot = wanted;
      order = present;
    }
    return false;
  }

  private boolean readFound(Slice slice, boolean isUrgent) {
    for (Found next = found.peek(); next != null; next = found.peek()) {
      if (!next.feed.isRetired()) {
        if (!canContinue(isUrgent)
            || !next.feed.index().finishUpdate(slice)
            || !slice.take(Slice.KEY)) {
          return false;
        }
        if (!Alterations.skips(next.feed, next.key, slot)) {
          next.feed.read(next.key, false);
        }
      }
      found.remove();
    }
    return true;
  }

  private void visit(long entry) {
    owner.lane().backfilled(Feed.KEY_BYTES / 8);
    ValueType type = keyspace.type(entry);
    if ((type != ValueType.HASH && type != ValueType.JSON) || keyspace.databases().of(entry) != 0) {
      return;
    }
    byte[] name = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, name, 0);
    int prefix = Database.prefixLength(name, 0, name.length);
    PrefixTable.Row<Feed> row = owner.byPrefix().longest(name, prefix, name.length - prefix);
    for (; row != null; row = row.shorter()) {
      for (Feed feed : row.owners()) {
        if (feed.accepts(entry) && wants.test(feed)) {
          owner.lane().backfilled(feed.predecessor == null ? Feed.KEY_BYTES : feed.weight(entry));
          found.add(new Found(feed, feed.index().key(name, prefix, name.length - prefix)));
        }
      }
    }
  }
}
