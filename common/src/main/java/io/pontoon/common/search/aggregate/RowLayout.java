package io.pontoon.common.search.aggregate;

import org.jspecify.annotations.NullMarked;

/**
 * The layout of each row in an aggregation's reply.
 *
 * @param expands whether JSON and numbers have the types of RESP3
 * @param sortColumn the column that WITHSORTKEYS shows; negative if the rows are not sorted
 * @param countsOnce whether the later replies of a sorted or grouped cursor have the total 0
 */
@NullMarked
record RowLayout(
    boolean hasContent, boolean expands, boolean hasSortKey, int sortColumn, boolean countsOnce) {
  static final RowLayout PLAIN = new RowLayout(true, false, false, -1, true);

  /** The number of array elements that one row adds to a reply in RESP2. */
  int parts() {
    return (hasContent ? 1 : 0) + (hasSortKey ? 1 : 0);
  }
}
