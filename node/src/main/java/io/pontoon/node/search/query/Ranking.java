package io.pontoon.node.search.query;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.SearchRequest.Order;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import org.jspecify.annotations.NullMarked;

/** Finds a group's best rows for FT.SEARCH, and sorts them. */
@NullMarked
final class Ranking {
  private static final long LEAST_CODE = NumberIndex.code(Double.NEGATIVE_INFINITY);
  private static final long GREATEST_CODE = NumberIndex.code(Double.POSITIVE_INFINITY);

  private final SearchRequest request;
  private final DocumentTable table;
  private final Matches matches;
  private final SortValues values;
  private final int maxBytes;
  private final TopRows rows;
  private final Matches.Pruner pruner = this::keep;

  /**
   * The match that waits because a transaction holds its key; otherwise the status that {@link
   * Matches#next} last returned.
   */
  private int current = Matches.PAUSED;

  Ranking(
      DocumentTable table,
      SearchRequest request,
      Matches matches,
      SortValues values,
      int capacity,
      int maxBytes) {
    this.table = table;
    this.request = request;
    this.matches = matches;
    this.values = values;
    this.maxBytes = maxBytes;
    rows = new TopRows(table, capacity, request.descending(), request.reversesTies());
    if (capacity > 0 && values.numbers != null) {
      matches.limitTo(
          new Matches.Top(
              values.numbers, request.descending(), capacity, this::wants, request.countsAll()));
    }
  }

  /**
   * Whether a row with this encoded sort value could be among the best rows. A tie with the worst
   * of them counts, because the key breaks ties.
   */
  private boolean wants(long code) {
    if (!rows.isFull()) {
      return true;
    }
    int order = Long.compareUnsigned(code, NumberIndex.code(rows.number(0)));
    return request.descending() ? order >= 0 : order <= 0;
  }

  /** Returns true when {@link #rows} is complete and sorted. */
  boolean step(Budget budget) {
    while (current != Matches.END) {
      current = current == Matches.PAUSED ? matches.next(pruner) : current;
      if (current == Matches.PAUSED) {
        return false;
      }
      if (current != Matches.END) {
        if (request.rowsPerGroup() > 0 && !offer(current, budget)) {
          return false;
        }
        current = Matches.PAUSED;
      }
    }
    while (!rows.isSorted() && !budget.isSpent()) {
      budget.spend(rows.sortOne());
    }
    return rows.isSorted();
  }

  TopRows rows() {
    return rows;
  }

  /**
   * Compares 64 documents at a time with the worst of the best rows so far, and returns those that
   * may beat it. Most documents therefore never reach the binary heap.
   */
  private long keep(int first, long candidates) {
    if (!rows.isFull()) {
      return candidates;
    }
    if (rows.size() == 0) {
      return 0;
    }
    if (request.order() == Order.KEY) {
      return request.descending()
          ? candidates
          : table.keysUpTo(rows.document(0), first, candidates);
    }
    NumberIndex numbers = values.numbers;
    if (numbers == null || Double.isNaN(rows.number(0))) {
      return candidates;
    }
    long worst = NumberIndex.code(rows.number(0));
    return request.descending()
        ? numbers.select(first, candidates, worst, GREATEST_CODE)
        : numbers.select(first, candidates, LEAST_CODE, worst);
  }

  /**
   * Offers a match to the best rows. Returns false if its sort value must be read from its key, and
   * a transaction holds that key.
   */
  private boolean offer(int document, Budget budget) {
    if (values.mustWait(document)) {
      return false;
    }
    values.read(document, budget);
    budget.spend(rows.offer(document, values.number, values.text));
    if (rows.bytes() > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    return true;
  }
}
