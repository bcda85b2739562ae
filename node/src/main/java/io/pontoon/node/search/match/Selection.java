package io.pontoon.node.search.match;

import io.pontoon.node.search.index.Composites;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.task.Budget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the matches of a selective query without a pass over all windows. It lists the documents of
 * one required condition, and tests them against the others in batches.
 */
@NullMarked
final class Selection {
  private static final int BATCH = 64;

  /** The most conditions that are tested in a batch, which bounds its work. */
  private static final int CONDITIONS_MAX = 32;

  /** Testing a listed document costs about as much as this many documents in a bitmap. */
  private static final int LISTING_COST = 32;

  /** The cost of evaluating all clauses for one document, relative to a batched test. */
  private static final int EVALUATION_COST = 16;

  private final Listable.Listing listing;
  private final List<Listable> others;

  /** The matcher for the clauses that cannot be tested in batches; null if there are none. */
  private final @Nullable Matcher rest;

  private final int[] batch = new int[BATCH];
  private int count;
  private int next;
  private boolean isBehindTop;

  private Selection(
      Listable leading, Matches.@Nullable Top top, List<Listable> others, @Nullable Matcher rest) {
    this.listing =
        top != null && leading instanceof RangeList range && range.numbers().equals(top.numbers())
            ? range.inOrder(top.descending(), code -> continuesAt(code, top))
            : leading.list();
    this.others = others;
    this.rest = rest;
  }

  /**
   * Returns null if scanning the windows is probably cheaper.
   *
   * @param top null unless rows are sorted by a numeric field
   */
  static @Nullable Selection of(Matcher root, IndexContents contents, Matches.@Nullable Top top) {
    int documents = contents.documents().size();
    List<Listable> required = new ArrayList<>();
    Matcher rest = root.addRequired(required) ? null : root;
    if (required.size() > CONDITIONS_MAX) {
      return null;
    }
    required.sort(Comparator.comparingLong(Listable::estimate));
    intersect(required, contents.composites());
    long affordable = documents / LISTING_COST / (rest == null ? 1 : EVALUATION_COST);
    long rarest = required.isEmpty() ? documents : required.getFirst().estimate();
    RangeList sorted =
        top == null || top.countsAll() ? null : sortedRange(top.numbers(), required, documents);
    if (top != null && sorted != null) {
      List<Listable> others = new ArrayList<>(required);
      others.remove(sorted);
      double listed = top.rows();
      for (Listable other : others) {
        listed *= Math.max(1, (double) documents / Math.max(1, other.estimate()));
      }
      if (root.estimate() < rarest) {
        listed = Math.max(listed, (double) top.rows() * documents / Math.max(1, root.estimate()));
      }
      if (listed < Math.min(rarest, affordable)) {
        return new Selection(sorted, top, others, rest);
      }
    }
    return rarest < affordable ? new Selection(required.removeFirst(), top, required, rest) : null;
  }

  /** Replaces the rarest tag and the narrowest range by their composite list, if there is one. */
  private static void intersect(List<Listable> rarestFirst, Composites composites) {
    TermList tag = null;
    RangeList range = null;
    for (Listable each : rarestFirst.reversed()) {
      tag = each instanceof TermList term && term.tags() != null ? term : tag;
      range = each instanceof RangeList numbers ? numbers : range;
    }
    RangeList both = tag == null || range == null ? null : range.with(tag, composites);
    if (both != null) {
      rarestFirst.remove(tag);
      rarestFirst.remove(range);
      rarestFirst.add(both);
      rarestFirst.sort(Comparator.comparingLong(Listable::estimate));
    }
  }

  private boolean continuesAt(long code, Matches.Top top) {
    isBehindTop = !top.wanted().test(code);
    return !isBehindTop || top.countsAll();
  }

  /** Whether the remaining matches sort after the wanted rows, and so are only counted. */
  boolean isBehindTop() {
    return isBehindTop;
  }

  /**
   * A range of the sort field that contains all matches; null if some matches may not have exactly
   * one value.
   */
  private static @Nullable RangeList sortedRange(
      NumberIndex numbers, List<Listable> required, int documents) {
    for (Listable condition : required) {
      if (condition instanceof RangeList range && range.numbers().equals(numbers)) {
        return range;
      }
    }
    boolean isComplete = numbers.isSingleValued() && numbers.records() == documents;
    return isComplete ? new RangeList(numbers, 1, -1, documents) : null;
  }

  /** The next match, {@link Matches#PAUSED} or {@link Matches#END}. */
  int next(Visibility visibility, Budget budget) {
    while (!budget.isSpent()) {
      if (next < count) {
        int document = batch[next++];
        budget.spend(1);
        if (visibility.sees(document) && (rest == null || rest.evaluate(document))) {
          return document;
        }
      } else if (!readBatch(budget)) {
        return Matches.END;
      }
    }
    return Matches.PAUSED;
  }

  private boolean readBatch(Budget budget) {
    int listed = listing.read(batch);
    budget.spend(10 + listed / 4);
    next = 0;
    count = listed;
    for (int i = 0; i < others.size() && count > 0; i++) {
      budget.spend(count);
      count = others.get(i).retain(batch, count);
    }
    return listed != Listable.Listing.END;
  }
}
