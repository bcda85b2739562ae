package io.pontoon.node.search.match;

import io.pontoon.common.search.query.Operator;
import io.pontoon.node.search.index.GeoPoints;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.store.table.OrderedIds;
import io.pontoon.node.store.table.Window;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Matches a numeric range or a circle. It either lists the range once from the field's tree, or
 * compares the candidates' codes in the field's column, whichever is less work.
 */
@NullMarked
final class RangeMatcher extends Matcher {
  /**
   * The most window bitmaps that all ranges of one query may fill with their documents, which is 8
   * MiB of heap.
   */
  private static final int LISTED_WINDOWS_MAX = 4096;

  /** The cost of listing a document, relative to comparing one. */
  private static final int LISTING_COST = 2;

  private static final int UNITS_OF_LEAF = 150;

  private static final int UNITS_OF_DISTANCE = 15;

  private final NumberIndex numbers;
  private final long min;
  private final long max;
  private final Operator.@Nullable Circle circle;
  private final double width;
  private final LongPredicate accepted = this::accepts;
  private long estimate = -1;
  private long position;
  private long end;

  /** The range's documents by window, up to {@link #position}; null for a window without any. */
  private long @Nullable [][] listed;

  private RangeMatcher(
      Evaluation evaluation,
      double weight,
      NumberIndex numbers,
      long min,
      long max,
      Operator.@Nullable Circle circle) {
    super(evaluation, weight);
    this.numbers = numbers;
    this.min = min;
    this.max = max;
    this.circle = circle;
    width = circle == null ? 0 : GeoPoints.width(circle.latitude(), circle.meters());
  }

  static Matcher of(
      Evaluation evaluation, double weight, NumberIndex numbers, Operator.Range range) {
    long min = NumberIndex.code(range.min()) + (range.minOpen() ? 1 : 0);
    long max = NumberIndex.code(range.max()) - (range.maxOpen() ? 1 : 0);
    return Long.compareUnsigned(min, max) > 0
        ? new ListMatcher(evaluation, weight)
        : new RangeMatcher(evaluation, weight, numbers, min, max, null);
  }

  static Matcher of(
      Evaluation evaluation, double weight, NumberIndex points, Operator.Circle circle) {
    double degrees = Math.min(180, GeoPoints.degrees(circle.meters()));
    long min = GeoPoints.code(-180, circle.latitude() - degrees);
    long max = GeoPoints.code(180, circle.latitude() + degrees);
    return new RangeMatcher(evaluation, weight, points, min, max, circle);
  }

  @Override
  boolean narrow(long[] bits, int window) {
    if (isVerifying()) {
      return verify(bits, window, this::contains);
    }
    if (listed == null) {
      listIfCheaper(Window.size(bits), window);
    }
    boolean exact = circle == null;
    if (listed == null) {
      evaluation.budget.spend(2 * Evaluation.UNITS_OF_PASS + Window.size(bits) / 2);
      exact &= select(bits, window);
    } else if (!continueList(listed)) {
      return false;
    } else if (listed[window] == null) {
      Arrays.fill(bits, 0);
    } else {
      Window.and(bits, listed[window]);
    }
    evaluation.budget.spend(Evaluation.UNITS_OF_PASS);
    return exact || verify(bits, window, this::contains);
  }

  @Override
  boolean test(int document) {
    score = evaluation.scoring.condition(document, weight);
    return contains(document);
  }

  @Override
  long estimate() {
    if (estimate < 0) {
      OrderedIds ordered = numbers.ordered();
      position = ordered.seek(min, _ -> false);
      end = ordered.seek(max, _ -> true);
      estimate = ordered.distance(position, end);
    }
    return estimate;
  }

  @Override
  boolean addRequired(List<Listable> required) {
    if (circle != null || !numbers.isSingleValued()) {
      return false;
    }
    required.add(new RangeList(numbers, min, max, estimate()));
    return true;
  }

  /**
   * Narrows a window's bitmap by the field's column of values. Returns false if it has kept
   * documents with several values, which must be tested individually.
   */
  private boolean select(long[] bits, int window) {
    long several = 0;
    for (int word = 0; word < bits.length; word++) {
      if (bits[word] != 0) {
        int first = Window.first(window, word);
        bits[word] = numbers.select(first, bits[word], min, max);
        several |= bits[word] & numbers.several(first);
      }
    }
    return several == 0;
  }

  /**
   * Switches to a list if that is cheaper, assuming that the remaining windows have as many
   * candidates as this one.
   */
  private void listIfCheaper(int candidates, int window) {
    int windows = Window.count(evaluation.contents.documents().end());
    long bitmaps = 1 + Math.min(windows, estimate());
    if (estimate() * LISTING_COST < (long) candidates * (windows - window)
        && evaluation.listedWindows + bitmaps <= LISTED_WINDOWS_MAX) {
      evaluation.listedWindows += bitmaps;
      listed = new long[windows][];
    }
  }

  /** Returns true when the list is complete. */
  private boolean continueList(long[][] windows) {
    while (position != end) {
      position = numbers.ordered().visitLeaf(position, end, document -> mark(windows, document));
      evaluation.budget.spend(UNITS_OF_LEAF);
      if (evaluation.budget.isSpent()) {
        return position == end;
      }
    }
    return true;
  }

  private void mark(long[][] windows, int document) {
    long[] bits = windows[document >>> Window.SHIFT];
    if (bits == null) {
      bits = new long[evaluation.scratch.length];
      windows[document >>> Window.SHIFT] = bits;
    }
    Window.set(bits, document);
  }

  private boolean contains(int document) {
    evaluation.budget.spend(1 + numbers.count(document));
    return numbers.anyMatch(document, accepted);
  }

  private boolean accepts(long code) {
    if (Long.compareUnsigned(code - min, max - min) > 0) {
      return false;
    }
    if (circle == null) {
      return true;
    }
    double apart = Math.abs(GeoPoints.longitude(code) - circle.longitude());
    if (Math.min(apart, 360 - apart) > width) {
      return false;
    }
    evaluation.budget.spend(UNITS_OF_DISTANCE);
    return GeoPoints.meters(circle.longitude(), circle.latitude(), code) <= circle.meters();
  }
}
