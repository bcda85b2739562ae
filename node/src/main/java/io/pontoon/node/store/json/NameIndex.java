package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;
import static io.pontoon.node.store.json.DocumentPages.NONE;
import static io.pontoon.node.store.json.DocumentPages.getInt;
import static io.pontoon.node.store.json.DocumentPages.putInt;

import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the leaf of a large object that holds a name: a trie on the name's hash. A branch has one
 * marker byte and 16 page numbers. A bucket has pairs of a hash and a leaf, so its length is even.
 * Methods that change the trie take its root and return the new one.
 */
@NullMarked
final class NameIndex {
  static final int BITS = 4;
  private static final int BRANCH_BYTES = 1 + (Integer.BYTES << BITS);
  static final int ENTRY_BYTES = 2 * Integer.BYTES;
  private static final int ENTRIES_MAX = 192;

  private final DocumentPages pages;

  NameIndex(DocumentPages pages) {
    this.pages = pages;
  }

  static long entry(int hash, int leaf) {
    return ((long) hash << 32) | leaf;
  }

  private static int hashOf(long entry) {
    return (int) (entry >> 32);
  }

  static boolean isBranch(byte[] page) {
    return page.length == BRANCH_BYTES;
  }

  /**
   * The offset within a branch page of the child that a hash leads to. The first {@code used} bits
   * of the hash have been consumed by the branches above.
   */
  private static int childAt(int hash, int used) {
    requireBranchAt(used);
    return 1 + Integer.BYTES * ((hash << used) >>> (Integer.SIZE - BITS));
  }

  /**
   * Fails if the branches above have consumed all bits of the hash. A branch that deep must be part
   * of a cycle in a damaged trie.
   */
  static void requireBranchAt(int used) {
    require(used < Integer.SIZE, "the index of an object is too deep");
  }

  /** Passes each leaf that has a name with this hash to {@code accepts}, until it returns true. */
  void find(int root, int hash, IntPredicate accepts) {
    for (int page = root, used = 0; page != NONE; used += BITS) {
      byte[] bytes = pages.read(page);
      if (isBranch(bytes)) {
        page = getInt(bytes, childAt(hash, used));
        continue;
      }
      for (int at = 0; at < bytes.length; at += ENTRY_BYTES) {
        if (getInt(bytes, at) == hash && accepts.test(getInt(bytes, at + Integer.BYTES))) {
          return;
        }
      }
      return;
    }
  }

  /** Adds the first {@code count} entries to the trie. This reorders the array. */
  int add(int root, long[] entries, int count) {
    Arrays.sort(entries, 0, count);
    return count == 0 ? root : add(root, 0, entries, 0, count);
  }

  private int add(int page, int used, long[] sorted, int from, int to) {
    byte[] before = page == NONE ? new byte[0] : pages.read(page);
    int own = page == NONE ? pages.allocate() : page;
    if (isBranch(before)) {
      addBelow(own, before, used, sorted, from, to);
      return own;
    }
    int had = before.length / ENTRY_BYTES;
    if (had + to - from <= ENTRIES_MAX || used == Integer.SIZE) {
      byte[] bucket = Arrays.copyOf(before, (had + to - from) * ENTRY_BYTES);
      for (int i = from, at = before.length; i < to; i++, at += ENTRY_BYTES) {
        putInt(bucket, at, hashOf(sorted[i]));
        putInt(bucket, at + Integer.BYTES, (int) sorted[i]);
      }
      pages.write(own, bucket);
      return own;
    }
    long[] moved = new long[had];
    Arrays.setAll(moved, i -> entryAt(before, i * ENTRY_BYTES));
    Arrays.sort(moved);
    byte[] branch = new byte[BRANCH_BYTES];
    addBelow(own, branch, used, moved, 0, had);
    addBelow(own, branch, used, sorted, from, to);
    return own;
  }

  static long entryAt(byte[] bucket, int at) {
    return entry(getInt(bucket, at), getInt(bucket, at + Integer.BYTES));
  }

  private void addBelow(int page, byte[] branch, int used, long[] sorted, int from, int to) {
    for (int first = from, end = from; first < to; first = end) {
      int at = childAt(hashOf(sorted[first]), used);
      while (end < to && childAt(hashOf(sorted[end]), used) == at) {
        end++;
      }
      setChild(page, branch, at, add(getInt(branch, at), used + BITS, sorted, first, end));
    }
  }

  private void setChild(int page, byte[] branch, int at, int child) {
    if (getInt(branch, at) != child) {
      putInt(branch, at, child);
      pages.write(page, branch);
    }
  }

  /** Removes an entry, which must be in the trie. */
  int remove(int root, long entry) {
    return remove(root, 0, entry);
  }

  private int remove(int page, int used, long entry) {
    byte[] bytes = pages.read(page);
    boolean isEmpty;
    if (isBranch(bytes)) {
      int at = childAt(hashOf(entry), used);
      setChild(page, bytes, at, remove(getInt(bytes, at), used + BITS, entry));
      isEmpty = Arrays.equals(bytes, new byte[BRANCH_BYTES]);
    } else {
      int at = 0;
      while (entryAt(bytes, at) != entry) {
        at += ENTRY_BYTES;
      }
      byte[] bucket = Arrays.copyOf(bytes, bytes.length - ENTRY_BYTES);
      System.arraycopy(bytes, at + ENTRY_BYTES, bucket, at, bucket.length - at);
      pages.write(page, bucket);
      isEmpty = bucket.length == 0;
    }
    if (isEmpty) {
      pages.free(page);
    }
    return isEmpty ? NONE : page;
  }

  void free(int root) {
    free(root, 0);
  }

  private void free(int page, int used) {
    if (page != NONE) {
      byte[] bytes = pages.read(page);
      for (int at = 1; isBranch(bytes) && at < bytes.length; at += Integer.BYTES) {
        requireBranchAt(used);
        free(getInt(bytes, at), used + BITS);
      }
      pages.free(page);
    }
  }
}
