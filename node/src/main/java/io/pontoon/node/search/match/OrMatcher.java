package io.pontoon.node.search.match;

import io.pontoon.node.search.table.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Matches a union, a list of tags, or the terms of a pattern. */
@NullMarked
final class OrMatcher extends Matcher {
  private final List<Matcher> children;
  private final int depth;

  /** Whether only the first matching child adds to the score, as for a pattern in Redis. */
  private final boolean scoresOne;

  private final List<Matcher> matching = new ArrayList<>();
  private long estimate = -1;
  private int next = -1;
  private boolean childStarted;

  OrMatcher(
      Evaluation evaluation, double weight, List<Matcher> children, int depth, boolean scoresOne) {
    super(evaluation, weight);
    this.children = children;
    this.depth = depth;
    this.scoresOne = scoresOne;
  }

  @Override
  boolean narrow(long[] bits, int window) {
    long[] found = evaluation.bitmap(depth, 0);
    if (next < 0) {
      Arrays.fill(found, 0);
      next = 0;
    }
    for (; next < children.size(); next++) {
      if (evaluation.budget.isSpent() || !add(children.get(next), bits, window, found)) {
        return false;
      }
    }
    Window.and(bits, found);
    evaluation.budget.spend(Evaluation.UNITS_OF_PASS);
    next = -1;
    return true;
  }

  @Override
  boolean test(int document) {
    matching.clear();
    double sum = 0;
    for (Matcher child : children) {
      if (child.evaluate(document)) {
        sum = scoresOne && !matching.isEmpty() ? sum : evaluation.scoring.union(sum, child.score);
        matching.add(child);
      }
    }
    score = weight * sum;
    return !matching.isEmpty();
  }

  @Override
  long estimate() {
    if (estimate < 0) {
      estimate = children.stream().mapToLong(Matcher::estimate).sum();
    }
    return estimate;
  }

  @Override
  List<Matcher> matchedChildren() {
    return scoresOne ? matching.subList(0, 1) : matching;
  }

  @Override
  void visitTerms(Consumer<TermMatcher> visitor) {
    matching.forEach(child -> child.visitTerms(visitor));
  }

  private boolean add(Matcher child, long[] bits, int window, long[] found) {
    if (child instanceof TermMatcher term && term.isExact()) {
      term.addTo(found, window);
      return true;
    }
    long[] rest = evaluation.bitmap(depth, 1);
    if (!childStarted) {
      System.arraycopy(bits, 0, rest, 0, bits.length);
      Window.andNot(rest, found);
    }
    childStarted = !child.narrow(rest, window);
    if (!childStarted) {
      Window.or(found, rest);
      evaluation.budget.spend(2 * Evaluation.UNITS_OF_PASS);
    }
    return !childStarted;
  }
}
