package io.pontoon.node.search.match;

import io.pontoon.node.store.table.Window;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Matches documents that were listed before the scan: by their keys, or by a vector range. */
@NullMarked
final class ListMatcher extends Matcher {
  RoaringBitmap members = new RoaringBitmap();

  ListMatcher(Evaluation evaluation, double weight) {
    super(evaluation, weight);
  }

  @Override
  boolean narrow(long[] bits, int window) {
    Arrays.fill(evaluation.scratch, 0);
    PeekableIntIterator ids = members.getIntIterator();
    ids.advanceIfNeeded(Window.first(window, 0));
    int count = 0;
    for (; ids.hasNext() && ids.peekNext() >>> Window.SHIFT == window; count++) {
      Window.set(evaluation.scratch, ids.next());
    }
    Window.and(bits, evaluation.scratch);
    evaluation.budget.spend(Evaluation.UNITS_OF_PASS + count / 2);
    return true;
  }

  @Override
  boolean test(int document) {
    score = evaluation.scoring.condition(document, weight);
    return members.contains(document);
  }

  @Override
  long estimate() {
    return members.getLongCardinality();
  }
}
