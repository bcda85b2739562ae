package io.pontoon.node.store.table;

import org.jspecify.annotations.NullMarked;

/**
 * A window is a fixed range of document IDs, and a set of its documents is a bitmap in a {@code
 * long[]}. In an index that is smaller than one window, the arrays are shorter.
 */
@NullMarked
public final class Window {
  public static final int SHIFT = 14;
  public static final int SIZE = 1 << SHIFT;
  public static final int WORDS = SIZE / Long.SIZE;

  private Window() {}

  /** The number of windows that hold the IDs below {@code end}. */
  public static int count(int end) {
    return Math.ceilDiv(end, SIZE);
  }

  /** An empty bitmap for any window of the IDs below {@code end}. */
  public static long[] bitmap(int end) {
    return new long[Math.min(WORDS, Math.ceilDiv(end, Long.SIZE))];
  }

  /** The document ID that the lowest bit of word {@code word} represents in a window's bitmap. */
  public static int first(int window, int word) {
    return (window << SHIFT) + word * Long.SIZE;
  }

  public static void set(long[] bits, int id) {
    bits[(id & (SIZE - 1)) >>> 6] |= 1L << id;
  }

  public static void clear(long[] bits, int id) {
    bits[(id & (SIZE - 1)) >>> 6] &= ~(1L << id);
  }

  public static boolean contains(long[] bits, int id) {
    return (bits[(id & (SIZE - 1)) >>> 6] & (1L << id)) != 0;
  }

  /** The first set bit at or after {@code from}, or -1. */
  public static int next(long[] bits, int from) {
    long mask = -1L << from;
    for (int word = from >>> 6; word < bits.length; word++) {
      long rest = bits[word] & mask;
      if (rest != 0) {
        return word * Long.SIZE + Long.numberOfTrailingZeros(rest);
      }
      mask = -1L;
    }
    return -1;
  }

  public static int size(long[] bits) {
    int size = 0;
    for (long word : bits) {
      size += Long.bitCount(word);
    }
    return size;
  }

  public static void and(long[] bits, long[] other) {
    for (int i = 0; i < bits.length; i++) {
      bits[i] &= other[i];
    }
  }

  public static void andNot(long[] bits, long[] other) {
    for (int i = 0; i < bits.length; i++) {
      bits[i] &= ~other[i];
    }
  }

  public static void or(long[] bits, long[] other) {
    for (int i = 0; i < bits.length; i++) {
      bits[i] |= other[i];
    }
  }
}
