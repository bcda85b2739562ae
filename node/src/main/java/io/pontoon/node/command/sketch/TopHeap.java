package io.pontoon.node.command.sketch;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The k most frequent items of a {@link TopK}, as a binary min-heap by count. The entries have a
 * fixed size, and the items' bytes follow them. Ties are broken as in Redis, because they decide
 * which item is expelled.
 */
@NullMarked
final class TopHeap {
  static final int ENTRY_BYTES = 16;

  // The parts of an entry. The tag is a salted hash, so that clients cannot make items collide.
  private static final int TAG = 0;
  private static final int COUNT = 4;
  private static final int OFFSET = 8;
  private static final int LENGTH = 12;

  // Indexes of the fields. The used bytes include the gaps that expelled items have left.
  private static final int SALT = 0;
  private static final int USED_BYTES = 1;
  private static final int ITEM_BYTES = 2;
  private static final int LONGEST = 3;

  /**
   * The index of the field that caches the lowest count in the heap. Most offered items have an
   * even lower count. The cached count rejects them without reading a page of the heap.
   */
  private static final int LEAST = 4;

  private static final String OUTSIDE = "an item lies outside its heap";

  private final SketchValue value;
  private final int start;
  private final int size;

  TopHeap(SketchValue value, int start, int size) {
    this.value = value;
    this.start = start;
    this.size = size;
  }

  /**
   * Checks the structure of a stored heap, and returns the offset at which its items' bytes end.
   * The heap order is not checked, since RESTORE accepts any order.
   */
  static long check(SketchCheck sketch, long start, long size) {
    long items = start + size * ENTRY_BYTES;
    long itemBytes = 0;
    for (long at = start; at < items; at += ENTRY_BYTES) {
      long count = sketch.getLong(at + TAG) >>> Integer.SIZE;
      require(at > start || count == sketch.field(LEAST), "its least count is wrong");
      long place = sketch.getLong(at + OFFSET);
      int length = (int) (place >>> Integer.SIZE);
      require(isInHeap((int) place, length, items, sketch.field(USED_BYTES)), OUTSIDE);
      itemBytes += length;
    }
    require(itemBytes == sketch.field(ITEM_BYTES), "the size of its items is wrong");
    return items + sketch.field(USED_BYTES);
  }

  private int at(int index) {
    return start + index * ENTRY_BYTES;
  }

  long itemBytes() {
    return value.field(ITEM_BYTES);
  }

  /** An upper bound on the length in bytes of the longest item in the heap. */
  long lengthMax() {
    return value.field(LONGEST);
  }

  long count(int index) {
    return value.getUnsigned(at(index) + COUNT);
  }

  boolean isVacant(int index) {
    return value.getInt(at(index) + OFFSET) == 0;
  }

  byte[] item(int index) {
    int length = value.getInt(at(index) + LENGTH);
    int offset = value.getInt(at(index) + OFFSET);
    requireInHeap(offset, length);
    byte[] item = new byte[length];
    value.read(offset, item, 0, length);
    return item;
  }

  private void requireInHeap(int offset, int length) {
    require(isInHeap(offset, length, at(size), value.field(USED_BYTES)), OUTSIDE);
  }

  private static boolean isInHeap(int offset, int length, long items, long usedBytes) {
    return offset == 0
        ? length == 0
        : offset >= items && length >= 0 && (long) offset + length <= items + usedBytes;
  }

  /** Computes an item's tag. It is never 0, which marks vacant entries. */
  private int tag(byte[] from, int offset, int length) {
    return (int) KeyHash.of(from, offset, length, value.field(SALT)) | 1;
  }

  /**
   * The index of the heap entry for argument {@code item}, or -1. Frequent items are near the end
   * of the heap.
   */
  int indexOf(Args args, int item) {
    int tag = tag(args.array(), args.offset(item), args.length(item));
    int index = size - 1;
    while (index >= 0
        && !(value.getInt(at(index) + TAG) == tag
            && Arrays.equals(item(index), args.bytes(item)))) {
      index--;
    }
    return index;
  }

  /**
   * Records the count of argument {@code item} if it is high enough, and returns the item that this
   * expels.
   */
  byte @Nullable [] offer(Args args, int item, long count) {
    if (count < value.field(LEAST)) {
      return null;
    }
    int index = indexOf(args, item);
    byte[] expelled = index >= 0 || isVacant(0) ? null : item(0);
    if (index >= 0) {
      value.putInt(at(index) + COUNT, (int) count);
    } else {
      put(0, (int) count, args.array(), args.offset(item), args.length(item));
    }
    siftDown(Math.max(0, index), count);
    noteLeast();
    return expelled;
  }

  /** Updates the cached minimum. Call it after the root's count has changed. */
  void noteLeast() {
    value.setField(LEAST, count(0));
  }

  /**
   * Moves an entry down the heap. In the first step, the entry also passes a child with an equal
   * count. In later steps, it passes only children with a lower count.
   */
  private void siftDown(int first, long count) {
    for (int parent = first; 2 * parent + 1 < size; ) {
      int left = 2 * parent + 1;
      int child = left + 1 < size && count(left + 1) < count(left) ? left + 1 : left;
      if (count(child) > (parent == first ? count : count - 1)) {
        return;
      }
      for (int part = 0; part < ENTRY_BYTES; part += Long.BYTES) {
        long ofChild = value.getLong(at(child) + part);
        value.putLong(at(child) + part, value.getLong(at(parent) + part));
        value.putLong(at(parent) + part, ofChild);
      }
      parent = child;
    }
  }

  /** Replaces an entry, without restoring the heap's order. */
  void put(int index, int count, byte[] from, int offset, int length) {
    int entry = at(index);
    int oldLength = value.getInt(entry + LENGTH);
    requireInHeap(value.getInt(entry + OFFSET), oldLength);
    if (isVacant(index) || length > oldLength) {
      value.putInt(entry + OFFSET, at(size) + (int) value.field(USED_BYTES));
      setUsed(value.field(USED_BYTES) + length);
    }
    value.putInt(entry + TAG, tag(from, offset, length));
    value.putInt(entry + COUNT, count);
    value.putInt(entry + LENGTH, length);
    value.write(value.getInt(entry + OFFSET), from, offset, length);
    value.addToField(ITEM_BYTES, (long) length - oldLength);
    value.setField(LONGEST, Math.max(lengthMax(), length));
    if (value.field(USED_BYTES) > 2 * itemBytes() + (long) size * ENTRY_BYTES) {
      closeGaps();
    }
  }

  private void setUsed(long bytes) {
    value.setField(USED_BYTES, bytes);
    value.resize(at(size) + bytes);
  }

  private void closeGaps() {
    int end = at(size);
    for (int index : sorted(OFFSET, 1)) {
      byte[] item = item(index);
      value.putInt(at(index) + OFFSET, end);
      value.write(end, item, 0, item.length);
      end += item.length;
    }
    setUsed(itemBytes());
  }

  /** The indexes of the entries with a nonzero count, by descending count. */
  int[] ranking() {
    return sorted(COUNT, -1);
  }

  /**
   * The indexes of the entries whose int at offset {@code part} is not 0, stably sorted by that
   * int: ascending if {@code sign} is 1, and descending if it is -1.
   */
  private int[] sorted(int part, int sign) {
    value.effort().spend(Work.ofSorting(size));
    return IntStream.range(0, size)
        .filter(index -> value.getInt(at(index) + part) != 0)
        .mapToLong(index -> sign * value.getUnsigned(at(index) + part) * size + index)
        .sorted()
        .mapToInt(key -> Math.floorMod(key, size))
        .toArray();
  }
}
