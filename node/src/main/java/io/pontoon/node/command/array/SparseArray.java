package io.pontoon.node.command.array;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.OrderedRecords;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.check.TreeCheck;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * One stored array, for the duration of a command. Each element is a record in {@link
 * OrderedRecords} whose number is the index, so gaps take no memory and no time. All indexes are
 * unsigned.
 */
@NullMarked
final class SparseArray {
  /** The only 64-bit value that is not a valid index. */
  static final long END = -1;

  /**
   * The highest record number. All array indexes from this value up use it as their record number.
   * Each of those records stores its real index in front of the element's value.
   */
  private static final long HUGE = 1L << 52;

  private final OrderedRecords records;
  private final ScoredMembers current;
  private final byte[] key = new byte[Long.BYTES];
  private long entry;

  /** {@code entry} is {@code ABSENT} for an empty array. */
  SparseArray(Keyspace keyspace, long entry) {
    this.records = keyspace.records();
    this.current = records.current();
    this.entry = entry;
  }

  /** Opens the array that is stored under the key in argument 0. */
  static SparseArray open(Execution x) {
    long entry = x.use(0, ValueType.ARRAY);
    Rejection.unless(entry != Execution.WRONG_TYPE);
    return new SparseArray(x.keyspace, entry);
  }

  /**
   * Creates an array that is not stored yet, and can later be assigned to the key in argument 0.
   */
  static SparseArray draft(Execution x) {
    return new SparseArray(
        x.keyspace, x.keyspace.records().draft(ValueType.ARRAY, x.args.bytes(0), x.seed));
  }

  static void check(StoredValue array) {
    require(!array.isPaged() || !array.page(0).hasRemaining(), "its page 0 is not empty");
    long[] previous = {0};
    long[] count = {0};
    TreeCheck.records(
        array,
        (score, bytes, from, length) -> {
          long number = (long) score;
          require(number <= HUGE && length >= keyBytes(number), "an index is malformed");
          long index = number == HUGE ? ByteBuffer.wrap(bytes).getLong(from) : number;
          require(
              number(index) == number && (count[0]++ == 0 || Indexes.isBelow(previous[0], index)),
              "its indexes are out of order");
          previous[0] = index;
        });
  }

  long entry() {
    return entry;
  }

  long count() {
    return entry == ABSENT ? 0 : records.size(entry);
  }

  /** The highest index plus one. */
  long length() {
    long last = count() == 0 ? END : records.lastNumber(entry);
    return (last == HUGE ? indexAt(count() - 1) : last) + 1;
  }

  /** The index of the next insertion. */
  long cursor() {
    return entry == ABSENT ? 0 : records.tag(entry);
  }

  void setCursor(long next) {
    entry = records.setTag(entry, next);
  }

  /** The number of elements below an index. */
  long rank(long index) {
    if (entry != ABSENT && count() == records.lastNumber(entry) + 1) {
      return Indexes.min(index, count()); // The array has no gaps.
    }
    return entry == ABSENT
        ? 0
        : records.rank(entry, number(index), key(index, key), keyBytes(index));
  }

  long indexAt(long rank) {
    records.visit(entry, rank, false, () -> false);
    return index();
  }

  /** Returns whether an index has an element, and makes that element the current one. */
  boolean find(long index) {
    return entry != ABSENT && records.find(entry, number(index), key(index, key), keyBytes(index));
  }

  /**
   * Visits the elements between two indexes, inclusive and in either direction, until the visitor
   * returns false.
   */
  void visit(long from, long to, BooleanSupplier visitor) {
    boolean descending = Long.compareUnsigned(from, to) > 0;
    long rank = descending ? rank(from + 1) - 1 : rank(from);
    int direction = descending ? -1 : 1;
    if (rank >= 0 && rank < count()) {
      records.visit(
          entry,
          rank,
          descending,
          () -> direction * Long.compareUnsigned(index(), to) <= 0 && visitor.getAsBoolean());
    }
  }

  /** The index of the current element. */
  long index() {
    long number = (long) current.score;
    require(number >= 0 && current.memberLength >= keyBytes(number), "an index is malformed");
    return number == HUGE ? Long.reverseBytes(NativeMemory.getLong(current.memberAt)) : number;
  }

  int valueLength() {
    int length = current.memberLength - keyBytes((long) current.score);
    require(length >= 0, "an index is malformed");
    return length;
  }

  private long valueAddress() {
    return current.memberAt + keyBytes((long) current.score);
  }

  void readValue(byte[] to, int at) {
    NativeMemory.copyOut(valueAddress(), to, at, valueLength());
  }

  /**
   * Copies the current element's value to the start of the command's scratch buffer, and returns
   * that buffer.
   */
  byte[] value(Execution x) {
    byte[] value = x.scratch.bytes(valueLength());
    readValue(value, 0);
    return value;
  }

  void replyValue(Execution x) {
    Rejection.unless(x.result.bulk(valueAddress(), valueLength()));
  }

  void set(Execution x, long index, int argument) {
    set(x, index, x.args.array(), x.args.offset(argument), x.args.length(argument));
  }

  /**
   * Sets an element, and creates the key in argument 0 if needed. The value may be in the scratch
   * buffer.
   */
  void set(Execution x, long index, byte[] value, int offset, int length) {
    if (entry == ABSENT) {
      entry = records.create(ValueType.ARRAY, x.args.bytes(0));
    }
    int keyBytes = keyBytes(index);
    byte[] record = x.scratch.bytes(keyBytes + length);
    System.arraycopy(value, offset, record, keyBytes, length);
    entry =
        records.put(entry, number(index), key(index, record), keyBytes, keyBytes + length, x.seed);
  }

  /** Removes the elements from {@code low} to {@code high}, and the key if no element is left. */
  void remove(Execution x, long low, long high) {
    long rank = rank(low);
    long count = rank(high + 1) - rank;
    if (count > 0 && count == count()) {
      x.keyspace.remove(entry);
      entry = ABSENT;
    } else if (count > 0) {
      entry = records.remove(entry, rank, count);
    }
  }

  private static long number(long index) {
    return Indexes.min(index, HUGE);
  }

  private static int keyBytes(long index) {
    return Indexes.isBelow(index, HUGE) ? 0 : Long.BYTES;
  }

  private static byte[] key(long index, byte[] to) {
    if (keyBytes(index) > 0) {
      ByteBuffer.wrap(to).putLong(index);
    }
    return to;
  }
}
