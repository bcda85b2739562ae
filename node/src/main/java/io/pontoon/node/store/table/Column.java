package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/** An off-heap array of ints or longs, indexed by ID. New elements are zero. */
@NullMarked
public final class Column {
  /**
   * The most spare elements that a resize adds. New elements must be zeroed, so this bounds the
   * time of one resize. It makes resizes frequent, but they are cheap: a large block is moved by
   * remapping its pages, without a copy.
   */
  private static final int SLACK_MAX = 32_768;

  private final TableMemory memory;
  private final int width;
  private long address;
  private int capacity;
  private int length;

  Column(TableMemory memory, int width) {
    this.memory = memory;
    this.width = width;
  }

  /** Grows or shrinks so that it holds at least {@code count} elements, with little spare room. */
  public void fit(int count) {
    memory.countIdle((long) (length - count) * width);
    length = count;
    int slack = count == 0 ? 0 : Math.min(16 + count / 4, SLACK_MAX);
    if (count <= capacity && capacity <= count + 2L * slack) {
      return;
    }
    int wanted = count + slack;
    if (wanted == 0) {
      NativeMemory.free(address);
      address = 0;
    } else {
      address = NativeMemory.reallocate(address, (long) wanted * width);
    }
    if (wanted > capacity) {
      NativeMemory.zero(address + (long) capacity * width, (long) (wanted - capacity) * width);
    }
    memory.count((long) (wanted - capacity) * width);
    memory.countIdle((long) (wanted - capacity) * width);
    capacity = wanted;
  }

  int capacity() {
    return capacity;
  }

  public long get(int index) {
    assert width == Long.BYTES && index >= 0 && index < capacity;
    return NativeMemory.getLong(address + (long) index * Long.BYTES);
  }

  public void set(int index, long value) {
    assert width == Long.BYTES && index >= 0 && index < capacity;
    NativeMemory.putLong(address + (long) index * Long.BYTES, value);
  }

  public int getInt(int index) {
    assert width == Integer.BYTES && index >= 0 && index < capacity;
    return NativeMemory.getInt(address + (long) index * Integer.BYTES);
  }

  public void setInt(int index, int value) {
    assert width == Integer.BYTES && index >= 0 && index < capacity;
    NativeMemory.putInt(address + (long) index * Integer.BYTES, value);
  }

  /**
   * Filters the 64 elements from index {@code first} on. {@code candidates} has one bit for each of
   * them. Returns the candidate bits whose elements are between {@code min} and {@code max},
   * compared as unsigned numbers.
   */
  long select(int first, long candidates, long min, long max) {
    long base = address + (long) first * Long.BYTES;
    long limit = max - min + Long.MIN_VALUE;
    long shift = Long.MIN_VALUE - min;
    long selected = 0;
    for (long rest = candidates; rest != 0; rest &= rest - 1) {
      int bit = Long.numberOfTrailingZeros(rest);
      assert first + bit < capacity;
      long value = NativeMemory.getLong(base + (long) bit * Long.BYTES) + shift;
      // The outcome is unpredictable, so this computes "value <= limit" without a branch.
      long difference = limit - value;
      long above = (difference ^ ((limit ^ value) & (difference ^ limit))) >>> 63;
      selected |= (above ^ 1) << bit;
    }
    return selected;
  }

  /**
   * Filters the first {@code count} IDs of the array in place, and returns how many remain. An ID
   * is kept if its element is from {@code min} to {@code max}, compared as unsigned numbers. All
   * elements are loaded before any is compared, so that the cache misses of the loads overlap.
   */
  public int retain(int[] ids, int count, long min, long max) {
    long base = address;
    long[] values = new long[count];
    for (int i = 0; i < count; i++) {
      assert ids[i] < capacity;
      values[i] = NativeMemory.getLong(base + (long) ids[i] * Long.BYTES);
    }
    long width = max - min;
    int kept = 0;
    for (int i = 0; i < count; i++) {
      long value = values[i] - min;
      long borrow = (~width & value) | (~(width ^ value) & (width - value));
      ids[kept] = ids[i];
      kept += (int) (~borrow >>> 63);
    }
    return kept;
  }

  /**
   * Filters the 64 ints from index {@code first} on. {@code candidates} has one bit for each of
   * them. Returns the candidate bits whose ints are set in the bitmap {@code members}.
   */
  public long selectMembers(int first, long candidates, long[] members) {
    long base = address + (long) first * Integer.BYTES;
    long selected = 0;
    for (long rest = candidates; rest != 0; rest &= rest - 1) {
      int bit = Long.numberOfTrailingZeros(rest);
      assert first + bit < capacity;
      int value = NativeMemory.getInt(base + (long) bit * Integer.BYTES);
      selected |= ((members[value >>> 6] >>> value) & 1) << bit;
    }
    return selected;
  }
}
