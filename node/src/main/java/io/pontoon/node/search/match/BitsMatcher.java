package io.pontoon.node.search.match;

import io.pontoon.node.store.table.Bits;
import io.pontoon.node.store.table.Window;
import org.jspecify.annotations.NullMarked;

/** Matches the documents in one of the index's bit sets: all of them, or those without a field. */
@NullMarked
final class BitsMatcher extends Matcher {
  private final Bits members;

  BitsMatcher(Evaluation evaluation, double weight, Bits members) {
    super(evaluation, weight);
    this.members = members;
  }

  @Override
  boolean narrow(long[] bits, int window) {
    members.copy(window, evaluation.scratch);
    Window.and(bits, evaluation.scratch);
    evaluation.budget.spend(2 * Evaluation.UNITS_OF_PASS);
    return true;
  }

  @Override
  boolean test(int document) {
    score = evaluation.scoring.term(document, weight, 1, 1);
    return members.get(document);
  }
}
