package io.pontoon.node.search.match;

import io.pontoon.node.store.table.Window;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** Evaluates one clause, for a window of documents or for a single one. */
@NullMarked
abstract class Matcher {
  final Evaluation evaluation;
  final double weight;

  /** The outcome of the last {@link #evaluate}. The score is valid only for a match. */
  boolean matched;

  double score;

  /** Where {@link #verify} resumes; 0 unless it is in progress. */
  private int nextBit;

  Matcher(Evaluation evaluation, double weight) {
    this.evaluation = evaluation;
    this.weight = weight;
  }

  /**
   * Clears the bits of the documents that do not match. It returns false if the budget ran out; it
   * must then be called again with the same bitmap.
   */
  abstract boolean narrow(long[] bits, int window);

  /** Tests one document, and sets {@link #score} if it matches. */
  abstract boolean test(int document);

  /** The estimated number of matches, so that an intersection can start with its rarest child. */
  long estimate() {
    return evaluation.contents.documents().size();
  }

  /**
   * Adds to {@code required} the conditions that every match of this clause meets. Returns whether
   * meeting them all also implies a match.
   */
  boolean addRequired(List<Listable> required) {
    return false;
  }

  /**
   * Like {@link #estimate}, but computed from the statistics of all groups, so that it is the same
   * everywhere and may affect a score.
   */
  long commonness() {
    return evaluation.scoring.statistics.documents();
  }

  /** Whether EXPLAINSCORE shows this clause even if it has weight 1 and one matching child. */
  boolean isAlwaysExplained() {
    return false;
  }

  /** The children that matched in the last {@link #evaluate}, in the query's order. */
  List<Matcher> matchedChildren() {
    return List.of();
  }

  /** Visits the terms that matched in the last {@link #evaluate}. */
  void visitTerms(Consumer<TermMatcher> visitor) {
    matchedChildren().forEach(child -> child.visitTerms(visitor));
  }

  final boolean evaluate(int document) {
    evaluation.budget.spend(2);
    matched = test(document);
    return matched;
  }

  /** How far apart the matched children are in a document; some scorers divide by it. */
  final int spread(int document) {
    List<Matcher> children = matchedChildren();
    return children.size() < 2
        ? 1
        : Positions.of(children, document, false).spread(children.size());
  }

  /** Narrows a bitmap by testing its documents one by one, within the budget. */
  final boolean verify(long[] bits, int window, IntPredicate test) {
    for (int at = Window.next(bits, nextBit); at >= 0; at = Window.next(bits, at + 1)) {
      if (!test.test(Window.first(window, 0) + at)) {
        Window.clear(bits, at);
      }
      if (evaluation.budget.isSpent()) {
        nextBit = at + 1;
        return false;
      }
    }
    nextBit = 0;
    return true;
  }

  final boolean isVerifying() {
    return nextBit > 0;
  }
}
