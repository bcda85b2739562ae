package io.pontoon.node.search.match;

import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Operator;
import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Matches an intersection or a phrase. */
@NullMarked
final class AndMatcher extends Matcher {
  private final List<Matcher> children;
  private final List<Matcher> rarestFirst = new ArrayList<>();
  private final List<Matcher> scored = new ArrayList<>();
  private final boolean phrase;
  private final boolean inOrder;
  private final int slop;
  private long estimate;
  private int next;

  AndMatcher(Evaluation evaluation, Clause clause, List<Matcher> children) {
    super(evaluation, clause.weight());
    this.children = children;
    phrase = clause.operator() == Operator.Logic.PHRASE;
    inOrder = phrase || clause.inOrder();
    slop = phrase ? 0 : clause.slop();
  }

  @Override
  boolean narrow(long[] bits, int window) {
    sortChildren();
    while (next < children.size() && Window.next(bits, 0) >= 0) {
      if (evaluation.budget.isSpent() || !rarestFirst.get(next).narrow(bits, window)) {
        return false;
      }
      next++;
    }
    if (comparesPositions() && !verify(bits, window, this::evaluate)) {
      return false;
    }
    next = 0;
    return true;
  }

  @Override
  boolean test(int document) {
    double sum = 0;
    for (Matcher child : children) {
      if (!child.evaluate(document)) {
        return false;
      }
      sum += child.score;
    }
    score = weight * sum;
    if (!comparesPositions()) {
      return true;
    }
    Positions positions = Positions.of(children, document, phrase);
    long limit = slop == Clause.ANY_SLOP ? Integer.MAX_VALUE : slop;
    return inOrder ? positions.inOrderWithin(limit) : positions.within(limit);
  }

  @Override
  long estimate() {
    sortChildren();
    return estimate;
  }

  @Override
  List<Matcher> matchedChildren() {
    if (scored.isEmpty()) {
      // Redis measures word distances between neighboring clauses after sorting them: intersections
      // first, then the rarest clauses.
      scored.addAll(children);
      if (!inOrder
          && (evaluation.scoring.query.repliesAsRedis8() || evaluation.scoring.usesSpread())) {
        scored.sort(
            Comparator.comparingLong(child ->
                child instanceof AndMatcher and && and.children.size() > 1
                    ? 0
                    : child.commonness()));
      }
    }
    return scored;
  }

  @Override
  long commonness() {
    return children.stream().mapToLong(Matcher::commonness).min().orElse(0);
  }

  @Override
  void visitTerms(Consumer<TermMatcher> visitor) {
    children.forEach(child -> child.visitTerms(visitor));
  }

  @Override
  boolean addRequired(List<Listable> required) {
    boolean suffice = !comparesPositions();
    for (Matcher child : children) {
      suffice &= child.addRequired(required);
    }
    return suffice;
  }

  private boolean comparesPositions() {
    return children.size() > 1 && (inOrder || slop != Clause.ANY_SLOP);
  }

  private void sortChildren() {
    if (rarestFirst.isEmpty()) {
      rarestFirst.addAll(children);
      rarestFirst.sort(Comparator.comparingLong(Matcher::estimate));
      estimate = rarestFirst.getFirst().estimate();
    }
  }
}
