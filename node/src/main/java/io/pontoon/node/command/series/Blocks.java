package io.pontoon.node.command.series;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.command.Work;
import io.pontoon.node.store.Keyspace;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The full blocks of one series, for the duration of a command: a sorted map from the time of a
 * block's last sample to its page. Page 0 is the root of that map, and lists its leaves. A freed
 * page holds the number of the next free one, so a series with a retention keeps reusing the same
 * numbers.
 */
@NullMarked
final class Blocks {
  /** Means that there is no block. */
  static final long NONE = -1;

  private static final int LEAF_MAX = 128;
  private static final int ENTRY_BYTES = Long.BYTES + Integer.BYTES;
  private static final String MALFORMED = "the index of its blocks is malformed";

  private final Keyspace keyspace;
  private final int slot;

  // The series stores these fields in its cell.
  long id;
  int bound;
  int firstFree;
  int count;

  private @Nullable Node root;
  private @Nullable Node lastLeaf;

  /**
   * One page of the block map, either the root or a leaf. It holds ascending keys, each with a page
   * number. The root lists each leaf under the leaf's last key.
   */
  private final class Node {
    final int page;
    ByteBuffer entries;

    Node(int page, byte[] bytes) {
      this.page = page;
      entries = ByteBuffer.wrap(bytes);
    }

    int size() {
      return entries.limit() / ENTRY_BYTES;
    }

    long key(int index) {
      return index < 0 || index >= size() ? NONE : entries.getLong(index * ENTRY_BYTES);
    }

    int child(int index) {
      int child =
          index >= 0 && index < size() ? entries.getInt(index * ENTRY_BYTES + Long.BYTES) : 0;
      require(child > 0 && child < bound, MALFORMED);
      return child;
    }

    /** The index of the first entry whose key is greater than or equal to {@code key}. */
    int from(long key) {
      int low = 0;
      for (int high = size(); low < high; ) {
        int middle = (low + high) >>> 1;
        if (key(middle) < key) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    byte[] slice(int from, int to) {
      byte[] some = new byte[(to - from) * ENTRY_BYTES];
      entries.get(from * ENTRY_BYTES, some);
      return some;
    }

    /** Replaces the entries from index {@code from} to {@code to}, exclusive. */
    void splice(int from, int to, byte[] added) {
      byte[] all = new byte[(size() - to + from) * ENTRY_BYTES + added.length];
      entries = ByteBuffer.wrap(all).put(slice(0, from)).put(added).put(slice(to, size()));
      write(page, all);
    }

    /** The leaf's entry in the root; no bytes if the leaf is empty. */
    byte[] reference() {
      return size() == 0 ? new byte[0] : entry(key(size() - 1), page);
    }
  }

  Blocks(Keyspace keyspace, int slot) {
    this.keyspace = keyspace;
    this.slot = slot;
  }

  /**
   * The estimated size in bytes of the map's root, page 0, assuming that all leaves are half full.
   */
  int rootBytes() {
    return count / (LEAF_MAX / 2) * ENTRY_BYTES;
  }

  /** The key of the first block that ends at this time or later. */
  long ceiling(long time) {
    if (count == 0) {
      return NONE;
    }
    Node leaf = leaf(place(time));
    long key = leaf.key(leaf.from(time));
    require(key != Long.MAX_VALUE, MALFORMED); // callers continue at key + 1
    return key;
  }

  /** The key of the last block that ends before this time. */
  long lower(long time) {
    if (count == 0) {
      return NONE;
    }
    int place = place(time);
    int index = leaf(place).from(time);
    long key = index > 0 ? leaf(place).key(index - 1) : root().key(place - 1);
    require(key == NONE || key < time, MALFORMED);
    return key;
  }

  byte[] get(long key) {
    Node leaf = leaf(place(key));
    return read(leaf.child(leaf.from(key)));
  }

  /**
   * Adds or replaces a block. If the series has no pages yet, {@code seed} chooses their page ID.
   */
  void put(long key, byte[] block, long seed) {
    if (count == 0) {
      id = keyspace.writer().pages().freeId(slot, seed);
      bound = 2;
      root = new Node(0, entry(NONE, 1));
      lastLeaf = new Node(1, new byte[0]);
    }
    int place = place(key);
    Node leaf = leaf(place);
    int index = leaf.from(key);
    if (leaf.key(index) != key) {
      count++;
      leaf.splice(index, index, entry(key, allocate()));
    }
    write(leaf.child(index), block);
    if (leaf.size() > LEAF_MAX) {
      Node front = new Node(allocate(), new byte[0]);
      front.splice(0, 0, leaf.slice(0, LEAF_MAX / 2));
      leaf.splice(0, LEAF_MAX / 2, new byte[0]);
      root().splice(place, place, front.reference());
      place++;
    }
    updateRoot(place, leaf);
  }

  void remove(long key) {
    if (--count == 0) {
      keyspace.writer().pages().detach(slot, id, bound);
      firstFree = 0;
      return;
    }
    int place = place(key);
    Node leaf = leaf(place);
    int index = leaf.from(key);
    free(leaf.child(index));
    leaf.splice(index, index + 1, new byte[0]);
    updateRoot(place, leaf);
    if (leaf.size() == 0) {
      free(leaf.page);
      lastLeaf = null;
    }
  }

  private void updateRoot(int place, Node leaf) {
    if (root().key(place) != leaf.key(leaf.size() - 1)) {
      root().splice(place, place + 1, leaf.reference());
    }
  }

  /** The index of the leaf to which a key belongs. */
  private int place(long key) {
    return Math.min(root().from(key), root().size() - 1);
  }

  private Node root() {
    if (root == null) {
      root = readNode(0);
    }
    return root;
  }

  private Node leaf(int place) {
    int page = root().child(place);
    if (lastLeaf == null || lastLeaf.page != page) {
      lastLeaf = readNode(page);
    }
    return lastLeaf;
  }

  private Node readNode(int page) {
    byte[] bytes = read(page);
    require(bytes.length > 0 && bytes.length % ENTRY_BYTES == 0, MALFORMED);
    return new Node(page, bytes);
  }

  private static byte[] entry(long key, int page) {
    return ByteBuffer.allocate(ENTRY_BYTES).putLong(key).putInt(page).array();
  }

  private int allocate() {
    if (firstFree == 0) {
      return bound++;
    }
    int page = firstFree;
    byte[] next = read(page);
    require(page < bound && next.length == Integer.BYTES, "its list of free pages is wrong");
    firstFree = ByteBuffer.wrap(next).getInt();
    return page;
  }

  private void free(int page) {
    write(page, ByteBuffer.allocate(Integer.BYTES).putInt(firstFree).array());
    firstFree = page;
  }

  private byte[] read(int page) {
    keyspace.effort().spend(Work.STEPS_OF_ELEMENT);
    long entry = keyspace.writer().pages().existing(slot, id, page);
    byte[] bytes = new byte[keyspace.valueLength(entry)];
    keyspace.readValue(entry, 0, bytes, 0, bytes.length);
    return bytes;
  }

  private void write(int page, byte[] bytes) {
    keyspace.effort().spend(Work.of(bytes.length, 1));
    keyspace.writer().pages().put(slot, id, page, bytes, bytes.length);
  }
}
