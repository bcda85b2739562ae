package io.pontoon.node.search.match;

import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Matches a union, a list of tags, or the terms of a pattern. */
@NullMarked
final class OrMatcher extends Matcher {
  /** From this many terms on, reading a document's own terms is quicker than testing each. */
  private static final int LOOKED_UP_FROM = 16;

  private final List<Matcher> children;
  private final int depth;

  /** Whether only the first matching child adds to the score, as for a pattern in Redis. */
  private final boolean scoresOne;

  private final List<Matcher> matching = new ArrayList<>();

  /**
   * A sorted index with each term's ID in the high half and its child's index in the low half. It
   * may be empty.
   */
  private long @Nullable [] byTerm;

  private long estimate = -1;
  private long commonness = -1;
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
    for (Matcher child : candidates(document)) {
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

  @Override
  boolean addRequired(List<Listable> required) {
    return children.size() == 1 && children.getFirst().addRequired(required);
  }

  @Override
  long commonness() {
    if (commonness < 0) {
      commonness = children.stream().mapToLong(Matcher::commonness).sum();
    }
    return commonness;
  }

  @Override
  boolean isAlwaysExplained() {
    return scoresOne || commonness() > matching.getFirst().commonness();
  }

  /** The children that may match a document, in the query's order. */
  private List<Matcher> candidates(int document) {
    byTerm = byTerm == null ? indexTerms() : byTerm;
    if (byTerm.length == 0) {
      return children;
    }
    int[] own = ((TermMatcher) children.getFirst()).terms().of(document);
    evaluation.budget.spend(10 + 3L * own.length);
    List<Integer> found = new ArrayList<>();
    for (long term : own) {
      int at = Arrays.binarySearch(byTerm, term << 32);
      for (at = at < 0 ? ~at : at; at < byTerm.length && byTerm[at] >> 32 == term; at++) {
        found.add((int) byTerm[at]);
      }
    }
    found.sort(null);
    return found.stream().map(children::get).toList();
  }

  private long[] indexTerms() {
    long[] keys = new long[children.size() < LOOKED_UP_FROM ? 0 : children.size()];
    for (int i = 0; i < keys.length; i++) {
      if (!(children.get(i) instanceof TermMatcher term)
          || term.terms() != ((TermMatcher) children.getFirst()).terms()) {
        return new long[0];
      }
      keys[i] = ((long) term.id() << 32) | i;
    }
    Arrays.sort(keys);
    evaluation.budget.spend(5L * keys.length);
    return keys;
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
