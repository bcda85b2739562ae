package io.pontoon.node.command.vector;

import io.pontoon.node.command.vector.SetKeeper.GraphSearch;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * One replica's search of a large set. The search can continue over several executions of its
 * command, which are called slices. It examines the candidates that the graph returns, or all
 * elements if there is no usable graph. An element that changes between slices is examined again.
 * So the results reflect the set as it is during the last slice.
 */
@NullMarked
final class SimilaritySearch {
  private static final int SPARE_MIN = 16;

  /**
   * The steps of graph work between two checks of the slice's budget, excluding a filter's work.
   */
  private static final int GRAPH_STEPS = 800;

  private static final int OWN_BYTES = 1024;

  /**
   * The parameters that determine a search's results.
   *
   * @param slot together with {@code id}, identifies the set's pages
   * @param vector the query in its stored form
   * @param filter the filter's text; empty if there is no filter
   * @param excluded the number of an element to leave out of the results, or {@link VectorSet#NONE}
   */
  record Terms(
      int slot,
      long id,
      ByteBuffer vector,
      ByteBuffer filter,
      int count,
      int ef,
      long filterEf,
      int excluded,
      boolean isExact) {}

  final Terms terms;

  private final RoaringBitmap unexamined = new RoaringBitmap();
  private final RoaringBitmap changed = new RoaringBitmap();

  /** The running slice; null between two slices. */
  private @Nullable SearchSlice current;

  private @Nullable Nearest nearest;
  private @Nullable GraphSearch graphSearch;

  /**
   * The number of results that are collected beyond the requested count, to replace results whose
   * elements change during the search.
   */
  private int spare;

  private int lost;

  SimilaritySearch(Terms terms) {
    this.terms = terms;
  }

  void changed(int number) {
    changed.add(number);
  }

  /**
   * Continues the search for one slice. Returns the results within {@code distance} of the query,
   * or null if the search needs another slice.
   */
  long @Nullable [] advance(SearchSlice slice, double distance) {
    current = slice;
    try {
      Nearest found = nearest == null ? begin(slice) : nearest;
      if (!changed.isEmpty()) {
        lost += found.removeIf(changed::contains);
        unexamined.or(changed);
        changed.clear();
      }
      while (searchGraph(slice) && examine(slice, found)) {
        if (lost <= spare || terms.count + spare >= 2L * slice.elements.size()) {
          return found.within(distance, terms.count, slice);
        }
        spare = 2 * Math.max(spare, leastSpare());
        found = begin(slice);
      }
      return null;
    } finally {
      current = null;
    }
  }

  private int leastSpare() {
    return SPARE_MIN + terms.count / 8;
  }

  private Nearest begin(SearchSlice slice) {
    ElementPages elements = slice.elements;
    if (!terms.isExact && slice.keeper != null) {
      // The graph's distances for Q8 differ a little from the scores, so fetch a few extra
      // candidates.
      int margin = elements.format().quantization() == Quantization.Q8 ? 1 + terms.count / 8 : 0;
      IntPredicate filter = number -> Objects.requireNonNull(current).probablyPasses(number);
      graphSearch =
          slice.keeper.nearest(
              elements,
              slice.stored,
              WalkPlan.choose(slice, terms, terms.count + spare + margin, filter));
    }
    if (graphSearch == null) {
      spare = Math.max(spare, leastSpare());
      unexamined.add(0L, elements.size());
    }
    lost = 0;
    nearest = new Nearest(terms.count + spare);
    return nearest;
  }

  /** Continues the graph search, and returns whether it has finished. */
  private boolean searchGraph(SearchSlice slice) {
    while (graphSearch != null && !slice.isOver()) {
      GraphSearch search = graphSearch;
      slice.accept(search.advance(slice.hasFilter() ? GRAPH_STEPS : 16 * GRAPH_STEPS));
      int[] proposed = search.results();
      if (proposed != null) {
        for (int number : proposed) {
          lost += unexamined.checkedAdd(number) ? 0 : 1;
        }
        graphSearch = null;
      }
    }
    return graphSearch == null;
  }

  /** Returns whether no element is left to examine. */
  private boolean examine(SearchSlice slice, Nearest found) {
    long steps = QueryVector.stepsOfComparing(slice.elements, 1);
    IntPredicate filter = slice::passes;
    long end = 0;
    for (IntIterator each = unexamined.getIntIterator(); each.hasNext() && !slice.isOver(); ) {
      int number = each.next();
      end = number + 1L;
      if (slice.mayPass(number)) {
        slice.accept(steps);
        found.offer(slice.query.result(number), filter, slice);
      }
    }
    unexamined.remove(0L, end);
    return unexamined.isEmpty();
  }

  long heapBytes() {
    return OWN_BYTES
        + terms.vector.capacity()
        + terms.filter.capacity()
        + unexamined.getLongSizeInBytes()
        + (nearest == null ? 0 : nearest.heapBytes())
        + (graphSearch == null ? 0 : graphSearch.heapBytes());
  }
}
