package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * IDs in the order of their unsigned 64-bit keys, stored as a two-level B-tree with off-heap
 * leaves. Several IDs may have the same key, and the caller decides their order. For that, it
 * passes a predicate that tells whether a stored ID precedes the wanted ID. A position is valid
 * until the next change.
 */
@NullMarked
public final class OrderedIds {
  /** The position after the last entry. */
  public static final long END = -1;

  private static final int LEAF_MAX = 256;
  private static final int ENTRY = Long.BYTES + Integer.BYTES;
  private static final int ROOT_ENTRY = 2 * Long.BYTES + Integer.BYTES;

  private final TableMemory memory;
  private final CellArena cells;
  private long[] leaves = new long[0];
  private long[] lastKeys = new long[0];
  private int[] sizes = new int[0];
  private int leafCount;

  public OrderedIds(TableMemory memory) {
    this.memory = memory;
    this.cells = memory.cells();
    memory.holdsCells(() -> leafCount, leaf -> leaves[leaf] = cells.relocate(leaves[leaf]));
  }

  /**
   * The position of the first entry that does not sort before the wanted one. An entry sorts before
   * it if the entry's key is lower than {@code key}. With an equal key, {@code precedes} decides
   * from the entry's ID.
   */
  public long seek(long key, IntPredicate precedes) {
    int low = 0;
    int high = leafCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(lastKeys[middle], key);
      if (order < 0 || (order == 0 && precedes.test(id(position(middle, sizes[middle] - 1))))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == leafCount ? END : position(low, seekInLeaf(low, key, precedes));
  }

  public long next(long position) {
    int leaf = leaf(position);
    if ((int) position + 1 < sizes[leaf]) {
      return position + 1;
    }
    return leaf + 1 == leafCount ? END : position(leaf + 1, 0);
  }

  /** The position of the entry before {@code position}, which must not be the first position. */
  public long previous(long position) {
    if (position != END && (int) position > 0) {
      return position - 1;
    }
    int leaf = (position == END ? leafCount : leaf(position)) - 1;
    return position(leaf, sizes[leaf] - 1);
  }

  public long key(long position) {
    return NativeMemory.getLong(address(leaf(position), (int) position));
  }

  public int id(long position) {
    return NativeMemory.getInt(address(leaf(position), (int) position) + Long.BYTES);
  }

  /**
   * Visits the IDs from a position to the end of its leaf or to {@code to}; returns the next
   * position.
   */
  public long visitLeaf(long from, long to, IntConsumer visitor) {
    int leaf = leaf(from);
    int end = to != END && leaf(to) == leaf ? (int) to : sizes[leaf];
    long ids = address(leaf, 0) + Long.BYTES;
    for (int index = (int) from; index < end; index++) {
      visitor.accept(NativeMemory.getInt(ids + (long) index * ENTRY));
    }
    return next(position(leaf, end - 1));
  }

  /** An upper bound on the number of entries between two positions. */
  public long distance(long from, long to) {
    if (from == END) {
      return 0;
    }
    long last = to == END ? position(leafCount - 1, sizes[leafCount - 1]) : to;
    return (long) (leaf(last) - leaf(from)) * LEAF_MAX + (int) last - (int) from;
  }

  public void add(long key, int id, IntPredicate precedes) {
    long position = seek(key, precedes);
    int leaf = position == END ? leafCount - 1 : leaf(position);
    if (position == END && (leafCount == 0 || sizes[leaf] == LEAF_MAX)) {
      // Start a new leaf instead of splitting, so that ascending keys such as timestamps fill each
      // leaf.
      insertLeaf(++leaf);
    }
    int at = position == END ? sizes[leaf] : (int) position;
    if (sizes[leaf] == LEAF_MAX) {
      insertLeaf(leaf + 1);
      NativeMemory.copy(address(leaf, LEAF_MAX / 2), address(leaf + 1, 0), LEAF_MAX / 2L * ENTRY);
      resizeLeaf(leaf + 1, LEAF_MAX / 2);
      resizeLeaf(leaf, LEAF_MAX / 2);
      if (at > LEAF_MAX / 2) {
        leaf++;
        at -= LEAF_MAX / 2;
      }
    }
    long address = address(leaf, at);
    NativeMemory.copy(address, address + ENTRY, (long) (sizes[leaf] - at) * ENTRY);
    NativeMemory.putLong(address, key);
    NativeMemory.putInt(address + Long.BYTES, id);
    resizeLeaf(leaf, sizes[leaf] + 1);
  }

  /** Removes an entry, which must be present. */
  public void remove(long key, IntPredicate precedes) {
    long position = seek(key, precedes);
    int leaf = leaf(position);
    long address = address(leaf, (int) position);
    NativeMemory.copy(address + ENTRY, address, (long) (sizes[leaf] - (int) position - 1) * ENTRY);
    if (sizes[leaf] == 1) {
      removeLeaf(leaf);
    } else {
      resizeLeaf(leaf, sizes[leaf] - 1);
      mergeIfSparse(leaf);
      mergeIfSparse(leaf - 1);
    }
  }

  private int seekInLeaf(int leaf, long key, IntPredicate precedes) {
    long first = address(leaf, 0);
    int low = 0;
    int high = sizes[leaf] - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long address = first + (long) middle * ENTRY;
      int order = Long.compareUnsigned(NativeMemory.getLong(address), key);
      if (order < 0 || (order == 0 && precedes.test(NativeMemory.getInt(address + Long.BYTES)))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private void mergeIfSparse(int leaf) {
    if (leaf >= 0 && leaf + 1 < leafCount && sizes[leaf] + sizes[leaf + 1] <= LEAF_MAX * 3 / 4) {
      NativeMemory.copy(
          address(leaf + 1, 0), address(leaf, sizes[leaf]), (long) sizes[leaf + 1] * ENTRY);
      resizeLeaf(leaf, sizes[leaf] + sizes[leaf + 1]);
      removeLeaf(leaf + 1);
    }
  }

  private void resizeLeaf(int leaf, int size) {
    sizes[leaf] = size;
    lastKeys[leaf] = key(position(leaf, size - 1));
  }

  private void insertLeaf(int leaf) {
    if (leafCount == leaves.length) {
      resizeRoot(leafCount + leafCount / 2 + 1);
    }
    shiftRoot(leaf, leaf + 1);
    leaves[leaf] = cells.allocate((long) LEAF_MAX * ENTRY);
    sizes[leaf] = 0;
  }

  private void removeLeaf(int leaf) {
    cells.free(leaves[leaf]);
    shiftRoot(leaf + 1, leaf);
    if (leafCount <= leaves.length / 4) {
      resizeRoot(2 * leafCount);
    }
  }

  private void shiftRoot(int from, int to) {
    System.arraycopy(leaves, from, leaves, to, leafCount - from);
    System.arraycopy(lastKeys, from, lastKeys, to, leafCount - from);
    System.arraycopy(sizes, from, sizes, to, leafCount - from);
    leafCount += to - from;
  }

  private void resizeRoot(int length) {
    memory.count((long) (length - leaves.length) * ROOT_ENTRY);
    leaves = Arrays.copyOf(leaves, length);
    lastKeys = Arrays.copyOf(lastKeys, length);
    sizes = Arrays.copyOf(sizes, length);
  }

  private long address(int leaf, int index) {
    return cells.address(leaves[leaf]) + (long) index * ENTRY;
  }

  private static long position(int leaf, int index) {
    return ((long) leaf << 32) | index;
  }

  private static int leaf(long position) {
    return (int) (position >>> 32);
  }
}
