package io.pontoon.node.search.match;

import io.pontoon.node.store.table.Window;
import org.jspecify.annotations.NullMarked;

/** Matches the documents that its child does not. It adds nothing to a score. */
@NullMarked
final class NotMatcher extends Matcher {
  private final Matcher child;
  private final int depth;
  private boolean started;

  NotMatcher(Evaluation evaluation, Matcher child, int depth) {
    super(evaluation, 0);
    this.child = child;
    this.depth = depth;
  }

  @Override
  boolean narrow(long[] bits, int window) {
    long[] excluded = evaluation.bitmap(depth, 0);
    if (!started) {
      System.arraycopy(bits, 0, excluded, 0, bits.length);
    }
    started = !child.narrow(excluded, window);
    if (!started) {
      Window.andNot(bits, excluded);
      evaluation.budget.spend(Evaluation.UNITS_OF_PASS);
    }
    return !started;
  }

  @Override
  boolean test(int document) {
    return !child.evaluate(document);
  }
}
