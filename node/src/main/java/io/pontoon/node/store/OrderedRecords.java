package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A value that is a sorted sequence of records, each a number and bytes. The number and the first
 * bytes are a record's key, and no key may be a prefix of another. A small value has its records in
 * its cell, and a large one in a {@link ScoreTree}, which leaves the even page numbers free for the
 * value's type to use.
 *
 * <pre>
 * head of {@link Pages} (13), number of records (8), the last one's number (8), tag (8), records or tree
 * </pre>
 *
 * <p>A method that changes a value returns its handle, which may be a new one.
 */
@NullMarked
public final class OrderedRecords {
  public static final int SIZE = Pages.HEAD;
  public static final int LAST = SIZE + Long.BYTES;
  private static final int TAG = LAST + Long.BYTES;
  public static final int HEAD = TAG + Long.BYTES;
  private static final int CELL_BYTES_MAX = 1024;
  private static final byte[] EMPTY = new byte[HEAD];

  private final Keyspace keyspace;
  private final ScoredMembers current = new ScoredMembers();
  private final ScoreTree tree;
  private final PackedBuffer buffer;

  OrderedRecords(Keyspace keyspace) {
    this.keyspace = keyspace;
    tree = new ScoreTree(keyspace, current, HEAD, false);
    buffer = new PackedBuffer(keyspace.buffers);
  }

  /** Creates a value without records under a key that is absent or has expired. */
  public long create(ValueType type, byte[] key) {
    return keyspace.create(type, key, 0, key.length, EMPTY);
  }

  /**
   * Creates an empty value that is not stored under a key yet. The caller must pass it to {@link
   * Keyspace#give} or {@link Keyspace#discard}.
   */
  public long draft(ValueType type, byte[] key, long seed) {
    return keyspace.writer().pages().draft(type, keyspace.rules().slot(key), seed, EMPTY);
  }

  public long size(long value) {
    return NativeMemory.getLong(keyspace.valueAddress(value) + SIZE);
  }

  public long lastNumber(long value) {
    return NativeMemory.getLong(keyspace.valueAddress(value) + LAST);
  }

  /**
   * The value's tag, a number that each type may use for its own purpose. It is 0 in a new value.
   */
  public long tag(long value) {
    return NativeMemory.getLong(keyspace.valueAddress(value) + TAG);
  }

  static long tagOfCell(long cell) {
    return NativeMemory.getLong(Cell.valueAt(cell) + TAG);
  }

  public long setTag(long value, long tag) {
    return setField(value, TAG, tag);
  }

  private long setField(long value, int field, long content) {
    long own = keyspace.writer().writable(value);
    NativeMemory.putLong(keyspace.valueAddress(own) + field, content);
    return own;
  }

  /** The record that was found or visited last. It is valid until the next change. */
  public ScoredMembers current() {
    return current;
  }

  /** Returns whether a record has this key, and makes it the current one. */
  public boolean find(long value, long number, byte[] key, int keyLength) {
    boolean any =
        isPaged(value)
            ? tree.find(value, (double) number, key, keyLength)
            : seekInCell(value, number, key, keyLength) < end(value);
    return any
        && (long) current.score == number
        && current.memberLength >= keyLength
        && KeyHash.same(key, 0, keyLength, current.memberAt);
  }

  /** The number of records before a key. */
  public long rank(long value, long number, byte[] key, int keyLength) {
    if (isPaged(value)) {
      long rank = tree.rank(value, (double) number, key, 0, keyLength);
      require(rank <= size(value), "its count is wrong");
      return rank;
    }
    seekInCell(value, number, key, keyLength);
    return current.passed;
  }

  /** Visits records from an existing rank on, until the visitor returns false. */
  public void visit(long value, long rank, boolean descending, BooleanSupplier visitor) {
    if (isPaged(value) && descending) {
      tree.visitBack(value, rank, visitor);
    } else if (isPaged(value)) {
      tree.visit(value, rank, size(value), visitor);
    } else if (descending) {
      current.visitBack(begin(value), end(value), (int) rank, visitor);
    } else {
      long end = end(value);
      long at = current.skip(begin(value), end, rank);
      do {
        at = current.read(at, end);
      } while (visitor.getAsBoolean() && at < end);
    }
  }

  /**
   * Adds a record, or replaces the record with the same key. {@code number} is from 0 to
   * 2<sup>53</sup>. Records may share a number only if it is the highest number that the value's
   * type uses.
   */
  public long put(long value, long number, byte[] record, int keyLength, int length, long seed) {
    boolean appends = number > lastNumber(value);
    boolean exists = !appends && find(value, number, record, keyLength);
    long changed;
    if (!isPaged(value)) {
      long at = appends ? end(value) : seekInCell(value, number, record, keyLength);
      buffer.addScore((double) number);
      buffer.add(record, 0, length);
      changed = splice(value, at, exists ? current.read(at, end(value)) : at);
    } else if (appends) {
      changed = tree.append(value, (double) number, record, length);
    } else if (exists) {
      changed = tree.replaceHere((double) number, record, length);
    } else {
      changed = tree.insertHere((double) number, record, 0, length);
    }
    changed = resized(appends ? setField(changed, LAST, number) : changed, exists ? 0 : 1);
    return keyspace.valueLength(changed) - HEAD > CELL_BYTES_MAX ? toPages(changed, seed) : changed;
  }

  /**
   * Removes consecutive records. At least one must remain; to remove all, the caller deletes the
   * key.
   */
  public long remove(long value, long rank, long count) {
    long kept = size(value) - count;
    long rest = value;
    if (isPaged(value)) {
      for (long left = count; left > 0; left = tree.size(rest) - kept) {
        rest = tree.removePart(rest, rank, left);
      }
    } else {
      long from = current.skip(begin(value), end(value), rank);
      rest = splice(value, from, current.skip(from, end(value), count));
    }
    rest = resized(rest, -count);
    if (rank < kept) {
      return rest;
    }
    visit(rest, kept - 1, false, () -> false);
    return setField(rest, LAST, (long) current.score);
  }

  /**
   * Moves the records of a non-empty value into pages, unless it is already paged. Page 0 starts
   * empty.
   */
  public long toPages(long value, long seed) {
    if (isPaged(value)) {
      return value;
    }
    byte[] records = new byte[keyspace.valueLength(value) - HEAD];
    keyspace.readValue(value, HEAD, records, 0, records.length);
    int slot = keyspace.writer().slotOf(value);
    long id = keyspace.writer().pages().freeId(slot, seed);
    keyspace.writer().pages().put(slot, id, 0, EMPTY, 0);
    long paged = splice(value, begin(value), end(value));
    NativeMemory.putByte(keyspace.valueAddress(paged), Pages.PAGED);
    NativeMemory.putLong(keyspace.valueAddress(paged) + Pages.ID, id);
    return resized(tree.create(paged, records, size(paged)), 0);
  }

  /**
   * Makes all page numbers below {@code bound} part of a paged value, so that those pages are
   * copied and freed with it.
   */
  public long includePages(long value, int bound) {
    if (bound <= NativeMemory.getInt(keyspace.valueAddress(value) + Pages.BOUND)) {
      return value;
    }
    long own = keyspace.writer().writable(value);
    NativeMemory.putInt(keyspace.valueAddress(own) + Pages.BOUND, bound);
    return own;
  }

  private long resized(long value, long more) {
    long own = more == 0 ? value : setField(value, SIZE, size(value) + more);
    return isPaged(own) ? includePages(own, tree.bound(keyspace.valueAddress(own))) : own;
  }

  /**
   * Replaces the value's bytes between two addresses with the content of {@link #buffer}, and
   * empties the buffer.
   */
  private long splice(long value, long from, long to) {
    int at = (int) (from - keyspace.valueAddress(value));
    long spliced =
        keyspace.writer().splice(value, at, (int) (to - from), buffer.array(), 0, buffer.length());
    buffer.clear();
    return spliced;
  }

  private long seekInCell(long value, long number, byte[] key, int keyLength) {
    return current.seek(begin(value), end(value), (double) number, key, 0, keyLength);
  }

  private boolean isPaged(long value) {
    return NativeMemory.getByte(keyspace.valueAddress(value)) == Pages.PAGED;
  }

  private long begin(long value) {
    return keyspace.valueAddress(value) + HEAD;
  }

  private long end(long value) {
    return keyspace.valueAddress(value) + keyspace.valueLength(value);
  }
}
