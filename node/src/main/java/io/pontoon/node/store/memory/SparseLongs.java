package io.pontoon.node.store.memory;

import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * An array of longs that takes heap only for the parts that were written. A group has tables with
 * an element for every slot, and uses those of its own slots; as plain arrays they would fill the
 * heap of a node with hundreds of groups.
 */
@NullMarked
public final class SparseLongs {
  private static final int PAGE_SHIFT = 4;
  private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;

  /** The shared page that represents every part of the array that was never written. */
  private final long[] blank = new long[PAGE_MASK + 1];

  private long[][] pages = {};

  /** All elements are {@code initial} at first; {@code length} is a multiple of 16. */
  public SparseLongs(int length, long initial) {
    Arrays.fill(blank, initial);
    grow(length);
  }

  public int length() {
    return pages.length << PAGE_SHIFT;
  }

  public void grow(int length) {
    int before = pages.length;
    pages = Arrays.copyOf(pages, length >>> PAGE_SHIFT);
    Arrays.fill(pages, before, pages.length, blank);
  }

  public long get(int index) {
    return pages[index >>> PAGE_SHIFT][index & PAGE_MASK];
  }

  @SuppressWarnings("ReferenceEquality") // The blank page is recognized by its identity.
  public void set(int index, long value) {
    long[] page = pages[index >>> PAGE_SHIFT];
    if (page == blank) {
      if (value == blank[0]) {
        return;
      }
      page = blank.clone();
      pages[index >>> PAGE_SHIFT] = page;
    }
    page[index & PAGE_MASK] = value;
  }

  /** Adds {@code more} to an element, and returns its new value. */
  public long add(int index, long more) {
    long sum = get(index) + more;
    set(index, sum);
    return sum;
  }

  /** Visits the indexes of the elements that were set to at least this value. */
  @SuppressWarnings("ReferenceEquality") // The blank page is recognized by its identity.
  public void forEachAtLeast(long value, IntConsumer visitor) {
    for (int page = 0; page < pages.length; page++) {
      for (int i = 0; pages[page] != blank && i <= PAGE_MASK; i++) {
        if (pages[page][i] >= value) {
          visitor.accept((page << PAGE_SHIFT) | i);
        }
      }
    }
  }

  /**
   * The first index at or after {@code index} whose element may have been written; the array's
   * length if there is none.
   */
  @SuppressWarnings("ReferenceEquality") // The blank page is recognized by its identity.
  public int skipUnwritten(int index) {
    int page = index >>> PAGE_SHIFT;
    while (page < pages.length && pages[page] == blank) {
      page++;
    }
    return Math.max(index, page << PAGE_SHIFT);
  }
}
