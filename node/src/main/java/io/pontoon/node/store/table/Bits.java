package io.pontoon.node.store.table;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** One off-heap bit for each ID. */
@NullMarked
public final class Bits {
  private final Column words;
  private int wordCount;

  public Bits(TableMemory memory) {
    words = memory.longs();
  }

  /**
   * Resizes the bitmap to hold the IDs below {@code end}. The bits of all higher IDs must be clear.
   */
  public void fit(int end) {
    wordCount = Math.ceilDiv(end, Long.SIZE);
    words.fit(wordCount);
  }

  public boolean get(int id) {
    return (word(id >>> 6) & (1L << id)) != 0;
  }

  public void set(int id, boolean value) {
    long word = word(id >>> 6);
    words.set(id >>> 6, value ? word | (1L << id) : word & ~(1L << id));
  }

  public long word(int index) {
    return words.get(index);
  }

  /** Copies the bits of one {@link Window} of IDs into {@code bits}, overwriting its content. */
  public void copy(int window, long[] bits) {
    int first = window * Window.WORDS;
    int count = Math.min(bits.length, wordCount - first);
    for (int i = 0; i < count; i++) {
      bits[i] = words.get(first + i);
    }
    Arrays.fill(bits, count, bits.length, 0);
  }
}
