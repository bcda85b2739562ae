package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * Sets of documents within one window: a sorted array of 16-bit offsets while it is sparse, and a
 * bitmap when it is dense. A set's handle packs its size and its cell, and is 0 for an empty set.
 * Each change returns the new handle.
 */
@NullMarked
final class WindowSets {
  private static final long CELL_MASK = (1L << CellArena.REF_BITS) - 1;
  private static final long ONE = CELL_MASK + 1;
  private static final long BITMAP = Long.MIN_VALUE;
  private static final int ARRAY_MAX = 512;

  private final TableMemory memory;
  private final CellArena cells;

  WindowSets(TableMemory memory) {
    this.memory = memory;
    this.cells = memory.cells();
  }

  /** Adds an offset, which must not be in the set yet. */
  long add(long set, int offset) {
    int size = size(set);
    if (set < 0) {
      flip(address(set), offset);
      return set + ONE;
    }
    if (size == ARRAY_MAX) {
      return add(toBitmap(set), offset);
    }
    long cell = size == 0 ? cells.allocate(Long.BYTES) : set & CELL_MASK;
    if (cells.capacity(cell) == 2L * size) {
      cell = memory.resize(cell, 2L * size, 3L * size);
    }
    long address = cells.address(cell);
    int at = lowerBound(address, size, offset);
    NativeMemory.copy(address + 2L * at, address + 2L * at + 2, 2L * (size - at));
    NativeMemory.putShort(address + 2L * at, offset);
    return (size + 1) * ONE + cell;
  }

  /** Removes an offset, which must be in the set. */
  long remove(long set, int offset) {
    int size = size(set) - 1;
    long address = address(set);
    if (set < 0) {
      flip(address, offset);
      return size > ARRAY_MAX / 2 ? set - ONE : toArray(set - ONE);
    }
    long cell = set & CELL_MASK;
    if (size == 0) {
      cells.free(cell);
      return 0;
    }
    int at = lowerBound(address, size + 1, offset);
    NativeMemory.copy(address + 2L * at + 2, address + 2L * at, 2L * (size - at));
    if (cells.capacity(cell) > 8L * size) {
      cell = memory.resize(cell, 2L * size, 3L * size);
    }
    return size * ONE + cell;
  }

  boolean contains(long set, int offset) {
    if (set <= 0) {
      return set < 0 && (NativeMemory.getLong(word(address(set), offset)) & (1L << offset)) != 0;
    }
    long address = address(set);
    int at = lowerBound(address, size(set), offset);
    return at < size(set) && NativeMemory.getShort(address + 2L * at) == offset;
  }

  /** Sets the bits of the members, and returns the number of words or members that it read. */
  int addTo(long set, long[] bits) {
    if (set == 0) {
      return 0;
    }
    long address = address(set);
    if (set < 0) {
      for (int i = 0; i < bits.length; i++) {
        bits[i] |= NativeMemory.getLong(address + (long) i * Long.BYTES);
      }
      return bits.length;
    }
    int size = size(set);
    for (int i = 0; i < size; i++) {
      Window.set(bits, NativeMemory.getShort(address + 2L * i));
    }
    return size;
  }

  /**
   * Copies the set's members to {@code into}, starting at index {@code filled}. Members below
   * {@code from} are skipped. Each member is an offset, and is stored with {@code first} added.
   * Returns the new number of filled elements.
   */
  int read(long set, int first, int from, int[] into, int filled) {
    if (set == 0) {
      return filled;
    }
    long address = address(set);
    if (set > 0) {
      int at = from == 0 ? 0 : lowerBound(address, size(set), from);
      int more = Math.min(size(set) - at, into.length - filled);
      for (int i = 0; i < more; i++) {
        into[filled + i] = first + NativeMemory.getShort(address + 2L * (at + i));
      }
      return filled + more;
    }
    int count = filled;
    for (int at = from; at < Window.SIZE && count < into.length; at = (at | 63) + 1) {
      long rest = NativeMemory.getLong(word(address, at)) >>> at;
      for (; rest != 0 && count < into.length; rest &= rest - 1) {
        into[count++] = first + at + Long.numberOfTrailingZeros(rest);
      }
    }
    return count;
  }

  /** See {@link CellArena#relocate}. */
  long relocate(long set) {
    return set == 0 ? 0 : (set & ~CELL_MASK) | cells.relocate(set & CELL_MASK);
  }

  void free(long set) {
    if (set != 0) {
      cells.free(set & CELL_MASK);
    }
  }

  private long toBitmap(long set) {
    long cell = cells.allocate(Window.SIZE / Byte.SIZE);
    NativeMemory.zero(cells.address(cell), Window.SIZE / Byte.SIZE);
    for (int i = 0; i < size(set); i++) {
      flip(cells.address(cell), NativeMemory.getShort(address(set) + 2L * i));
    }
    free(set);
    return BITMAP | (size(set) * ONE + cell);
  }

  private long toArray(long set) {
    long[] bits = new long[Window.WORDS];
    addTo(set, bits);
    free(set);
    long array = 0;
    for (int offset = Window.next(bits, 0); offset >= 0; offset = Window.next(bits, offset + 1)) {
      array = add(array, offset);
    }
    return array;
  }

  private long address(long set) {
    return cells.address(set & CELL_MASK);
  }

  private static int size(long set) {
    return (int) ((set & ~BITMAP) >>> CellArena.REF_BITS);
  }

  private static long word(long bitmap, int offset) {
    return bitmap + (long) (offset >>> 6) * Long.BYTES;
  }

  private static void flip(long bitmap, int offset) {
    long word = word(bitmap, offset);
    NativeMemory.putLong(word, NativeMemory.getLong(word) ^ (1L << offset));
  }

  private static int lowerBound(long address, int size, int offset) {
    // New documents mostly have the highest ID.
    int low = size > 0 && NativeMemory.getShort(address + 2L * (size - 1)) < offset ? size : 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (NativeMemory.getShort(address + 2L * middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
