package io.pontoon.node.search.match;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Matches every document, and adds its child's score where the child matches. */
@NullMarked
final class OptionalMatcher extends Matcher {
  private final Matcher child;

  OptionalMatcher(Evaluation evaluation, double weight, Matcher child) {
    super(evaluation, weight);
    this.child = child;
  }

  @Override
  boolean narrow(long[] bits, int window) {
    evaluation.budget.spend(1);
    return true;
  }

  @Override
  boolean test(int document) {
    score = child.evaluate(document) ? weight * child.score : 0;
    return true;
  }

  @Override
  List<Matcher> matchedChildren() {
    return child.matched ? List.of(child) : List.of();
  }
}
