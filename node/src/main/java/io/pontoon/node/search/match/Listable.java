package io.pontoon.node.search.match;

import org.jspecify.annotations.NullMarked;

/** A condition that can list its documents, and test many of them at once. */
@NullMarked
interface Listable {
  /** A cursor over documents, each of which it returns once. */
  @FunctionalInterface
  interface Listing {
    int END = -1;

    /** Fills the array with the next documents, and returns their number or {@link #END}. */
    int read(int[] into);
  }

  /** An upper bound on the number of its documents. */
  long estimate();

  Listing list();

  /** Keeps those of the first {@code count} documents that match, and returns how many. */
  int retain(int[] documents, int count);
}
