package io.pontoon.node.migration;

import io.pontoon.node.store.Keyspace;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the destination's copy of a migrating value that is longer than one piece. The copy is a
 * prefix in which some blocks may be stale, so a write to a large bitmap resends one block instead
 * of the entire value.
 */
@NullMarked
final class LongValueCopy {
  private static final int BLOCK = 1 << 10;

  private final BitSet stale = new BitSet();

  /** The length of the value at the destination. */
  private int sent;

  /** Whether the expiry time may have changed, or the value has become shorter. */
  private boolean isHeaderStale;

  LongValueCopy(int sent) {
    this.sent = sent;
  }

  /** Called before these bytes change. Returns how many additional bytes must be sent. */
  long changed(int from, int count) {
    isHeaderStale = true;
    if (count == 0 || from >= sent) {
      return count;
    }
    int first = from / BLOCK;
    int end = Math.ceilDiv(Math.min(from + count, sent), BLOCK);
    int known = stale.get(first, end).cardinality();
    stale.set(first, end);
    return (long) (end - first - known) * BLOCK;
  }

  /** The approximate number of bytes left to send, given the value's current length. */
  long backlog(int length) {
    return Math.max(0, length - sent) + (long) stale.cardinality() * BLOCK;
  }

  /**
   * Adds records to a migration piece until it has about {@code limit} bytes. Returns whether the
   * entire value has now been sent.
   */
  boolean addTo(SlotKeyCodec piece, int limit, Keyspace keyspace, long entry, byte[] name) {
    int length = keyspace.valueLength(entry);
    sent = Math.min(sent, length);
    stale.clear(Math.min(Math.ceilDiv(sent, BLOCK), stale.length()), stale.length());
    if (isHeaderStale) {
      isHeaderStale = false;
      piece.range(keyspace, entry, name, sent, 0, 0);
    }
    if (sent < length) {
      sent += piece.more(keyspace, entry, name, sent, Math.max(BLOCK, limit - piece.length()));
    }
    for (int first = stale.nextSetBit(0);
        first >= 0 && piece.length() < limit;
        first = stale.nextSetBit(first)) {
      int end =
          Math.min(stale.nextClearBit(first), first + Math.ceilDiv(limit - piece.length(), BLOCK));
      stale.clear(first, end);
      piece.range(
          keyspace, entry, name, sent, first * BLOCK, Math.min(end * BLOCK, sent) - first * BLOCK);
    }
    return sent == length && stale.isEmpty();
  }
}
