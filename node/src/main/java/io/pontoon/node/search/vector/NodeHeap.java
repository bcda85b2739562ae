package io.pontoon.node.search.vector;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A binary heap of nodes by distance. Each entry packs both into a long that sorts as they do. */
@NullMarked
final class NodeHeap {
  /**
   * An XOR mask: zero to keep the nearest entry on top, or all ones to keep the farthest on top.
   */
  private final long flip;

  private long[] entries = new long[64];
  private int size;

  private NodeHeap(long flip) {
    this.flip = flip;
  }

  static NodeHeap nearestFirst() {
    return new NodeHeap(0);
  }

  static NodeHeap farthestFirst() {
    return new NodeHeap(-1);
  }

  static long entry(float distance, int node) {
    return ((long) sortable(Float.floatToRawIntBits(distance)) << 32) | node;
  }

  static int node(long entry) {
    return (int) entry;
  }

  static float distance(long entry) {
    return Float.intBitsToFloat(sortable((int) (entry >> 32)));
  }

  /** Makes the bits of negative floats sort as their values do. It is its own inverse. */
  private static int sortable(int bits) {
    return bits ^ ((bits >> 31) & Integer.MAX_VALUE);
  }

  int size() {
    return size;
  }

  long top() {
    return entries[0] ^ flip;
  }

  /** The entry at a position, in no order. */
  long get(int index) {
    return entries[index] ^ flip;
  }

  void push(long entry) {
    if (size == entries.length) {
      entries = Arrays.copyOf(entries, 2 * size);
    }
    long value = entry ^ flip;
    int at = size++;
    while (at > 0 && entries[(at - 1) / 2] > value) {
      entries[at] = entries[(at - 1) / 2];
      at = (at - 1) / 2;
    }
    entries[at] = value;
  }

  long pop() {
    long top = top();
    long value = entries[--size];
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && entries[child + 1] < entries[child]) {
        child++;
      }
      if (entries[child] >= value) {
        break;
      }
      entries[at] = entries[child];
      at = child;
    }
    entries[at] = value;
    return top;
  }

  /** All entries, the nearest first. */
  long[] sorted() {
    long[] sorted = new long[size];
    for (int i = 0; i < size; i++) {
      sorted[i] = get(i);
    }
    Arrays.sort(sorted);
    return sorted;
  }

  void clear() {
    size = 0;
  }
}
