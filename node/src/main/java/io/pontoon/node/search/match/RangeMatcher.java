package io.pontoon.node.search.match;

import io.pontoon.common.search.query.Operator;
import io.pontoon.node.search.index.GeoPoints;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.table.OrderedIds;
import io.pontoon.node.search.table.Window;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Matches a numeric range or a circle. It lists a narrow range once from the field's tree, and
 * otherwise compares the candidates' codes in the field's column.
 */
@NullMarked
final class RangeMatcher extends Matcher {
  private static final int LISTED_MAX = 4096;

  /** Listing a document takes as long as comparing about this many. */
  private static final int LISTING_COST = 32;

  private static final int UNITS_OF_DISTANCE = 15;

  private final NumberIndex numbers;
  private final long min;
  private final long max;
  private final Operator.@Nullable Circle circle;
  private final LongPredicate accepted = this::accepts;
  private @Nullable RoaringBitmap listed;
  private long estimate = -1;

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
    int candidates = Window.size(bits);
    long expected = (long) candidates * Window.count(evaluation.contents.documents().end());
    if (listed == null
        && estimate() <= Math.min(LISTED_MAX, evaluation.listable)
        && estimate() * LISTING_COST < expected) {
      listed = list();
    }
    boolean exact = circle == null;
    if (listed != null) {
      ListMatcher.keep(listed, bits, window, evaluation);
    } else {
      exact &= select(bits, window);
      evaluation.budget.spend(2 * Evaluation.UNITS_OF_PASS + candidates / 2);
    }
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
      estimate = ordered.distance(ordered.seek(min, _ -> false), ordered.seek(max, _ -> true));
    }
    return estimate;
  }

  /** Returns false if it has kept documents with several values, which need a closer look. */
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

  private RoaringBitmap list() {
    RoaringBitmap documents = new RoaringBitmap();
    OrderedIds ordered = numbers.ordered();
    long end = ordered.seek(max, _ -> true);
    for (long at = ordered.seek(min, _ -> false); at != end; at = ordered.next(at)) {
      documents.add(ordered.id(at));
    }
    evaluation.listable -= estimate();
    evaluation.budget.spend(5 * estimate());
    return documents;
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
    evaluation.budget.spend(UNITS_OF_DISTANCE);
    return GeoPoints.meters(circle.longitude(), circle.latitude(), code) <= circle.meters();
  }
}
