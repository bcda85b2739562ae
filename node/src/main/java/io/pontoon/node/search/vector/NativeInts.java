package io.pontoon.node.search.vector;

import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/** An array of ints outside the heap. It grows on writes, and unwritten elements read as zero. */
@NullMarked
public final class NativeInts {
  private static final int MAX_GROWTH = 1 << 16;
  private static final int SHRUNK_MIN = 1 << 10;

  private long address;
  private long length;

  int get(long index) {
    return index < length ? NativeMemory.getInt(address + index * Integer.BYTES) : 0;
  }

  /** Reads two elements as one number. */
  public long getLong(long index) {
    return index + 1 < length ? NativeMemory.getLong(address + index * Integer.BYTES) : 0;
  }

  void set(long index, int value) {
    reserve(index + 1);
    NativeMemory.putInt(address + index * Integer.BYTES, value);
  }

  public void setLong(long index, long value) {
    reserve(index + 2);
    NativeMemory.putLong(address + index * Integer.BYTES, value);
  }

  void reserve(long elements) {
    if (elements > length) {
      long grown = elements + Math.min(elements / 8 + 16, MAX_GROWTH);
      address = NativeMemory.reallocate(address, grown * Integer.BYTES);
      NativeMemory.zero(address + length * Integer.BYTES, (grown - length) * Integer.BYTES);
      length = grown;
    }
  }

  /**
   * Frees the memory beyond the first {@code elements} if it is a large amount. The elements there
   * must be unused.
   */
  public void shrink(long elements) {
    long kept = elements + elements / 8 + 16;
    if (length > kept + Math.max(elements / 8, SHRUNK_MIN)) {
      address = NativeMemory.reallocate(address, kept * Integer.BYTES);
      length = kept;
    }
  }

  /**
   * Copies elements within the allocated part of the array, and sets the source to zero. The two
   * ranges must be equal or disjoint.
   */
  void move(long from, long to, long count) {
    NativeMemory.copy(
        address + from * Integer.BYTES, address + to * Integer.BYTES, count * Integer.BYTES);
    NativeMemory.zero(address + from * Integer.BYTES, count * Integer.BYTES);
  }

  public long bytes() {
    return length * Integer.BYTES;
  }

  /** Frees the memory. The array stays usable. */
  public void clear() {
    NativeMemory.free(address);
    address = 0;
    length = 0;
  }
}
