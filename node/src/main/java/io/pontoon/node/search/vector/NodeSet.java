package io.pontoon.node.search.vector;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A hash set of nodes. Unlike a bit set, its size does not depend on the size of the graph. */
@NullMarked
final class NodeSet {
  private int[] table;
  private int size;

  NodeSet(long expected) {
    table = new int[Integer.highestOneBit(Math.clamp(expected, 4, 4096)) * 4];
  }

  /** Returns whether the node is new. */
  boolean add(int node) {
    int mask = table.length - 1;
    int at = (node * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(mask);
    for (; table[at] != 0; at = (at + 1) & mask) {
      if (table[at] == node + 1) {
        return false;
      }
    }
    table[at] = node + 1;
    if (++size > mask / 2) {
      grow();
    }
    return true;
  }

  private void grow() {
    int[] old = table;
    table = new int[2 * old.length];
    size = 0;
    for (int stored : old) {
      if (stored != 0) {
        add(stored - 1);
      }
    }
  }

  int size() {
    return size;
  }

  void clear() {
    if (size > 0) {
      Arrays.fill(table, 0);
      size = 0;
    }
  }
}
