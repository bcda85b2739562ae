package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.Filter.Operator;
import io.pontoon.node.store.json.path.Filter.Term;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.Slice;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements the comparison operators of filters. */
@NullMarked
final class Comparisons {
  private Comparisons() {}

  static Filter of(Term left, Operator operator, Term right) {
    return switch (operator) {
      case EQUAL -> new Filter.AnyPair(left, JsonNode::hasValueOf, right);
      case NOT_EQUAL -> new Filter.Not(of(left, Operator.EQUAL, right));
      case LESS -> ordered(left, order -> order < 0, right);
      case GREATER -> ordered(left, order -> order > 0, right);
      case AT_MOST -> ordered(left, order -> order <= 0, right);
      case AT_LEAST -> ordered(left, order -> order >= 0, right);
    };
  }

  /**
   * Builds a comparison that holds if {@link #atVersion8} holds for any pair of values from the two
   * terms. {@code !=} is the negation of {@code ==}.
   */
  static Filter ofRedis7(Term left, Operator operator, Term right) {
    return operator == Operator.NOT_EQUAL
        ? new Filter.Not(ofRedis7(left, Operator.EQUAL, right))
        : new Filter.AnyPair(left, (one, other) -> atVersion8(one, operator, other), right);
  }

  /**
   * Builds the filter for a regular expression match. {@code finds} takes the pattern, then the
   * text.
   */
  static Filter matching(Term text, BiPredicate<Slice, Slice> finds, Term pattern) {
    return new Filter.AnyPair(
        text,
        (subject, source) ->
            subject.kind() == JsonKind.STRING
                && source.kind() == JsonKind.STRING
                && finds.test(source.string(), subject.string()),
        pattern);
  }

  private static Filter ordered(Term left, IntPredicate accepts, Term right) {
    return new Filter.AnyPair(
        left, (one, other) -> haveOrder(one, other) && accepts.test(order(one, other)), right);
  }

  /**
   * Whether two values can be compared by order, which requires scalars of the same kind. False
   * sorts before true.
   */
  private static boolean haveOrder(JsonNode one, JsonNode other) {
    JsonKind kind = one.kind();
    return kind.isNumeric()
        ? other.kind().isNumeric()
        : kind == other.kind() && !kind.isContainer();
  }

  private static int order(JsonNode one, JsonNode other) {
    JsonKind kind = one.kind();
    if (kind.isNumeric()) {
      return JsonNumbers.compare(one.text(), other.text());
    }
    Slice a = kind == JsonKind.STRING ? one.string() : one.text();
    Slice b = kind == JsonKind.STRING ? other.string() : other.text();
    return Arrays.compareUnsigned(a.bytes(), a.from(), a.to(), b.bytes(), b.from(), b.to());
  }

  /** Compares as release 0.5.0 does, in which only numbers and strings are ordered. */
  static boolean atVersion8(@Nullable JsonNode left, Operator operator, @Nullable JsonNode right) {
    if (left == null || right == null) {
      return operator == Operator.NOT_EQUAL;
    }
    return switch (operator) {
      case EQUAL -> isEqual(left, right);
      case NOT_EQUAL -> !isEqual(left, right);
      case LESS -> isLess(left, right);
      case GREATER -> isLess(right, left);
      case AT_MOST -> isLess(left, right) || isEqual(left, right);
      case AT_LEAST -> isLess(right, left) || isEqual(left, right);
    };
  }

  private static boolean isEqual(JsonNode one, JsonNode other) {
    return (one.kind().isNumeric() && other.kind().isNumeric())
        ? JsonNumbers.compare(one.text(), other.text()) == 0
        : one.isEqualTo(other);
  }

  private static boolean isLess(JsonNode smaller, JsonNode larger) {
    boolean areStrings = smaller.kind() == JsonKind.STRING && larger.kind() == JsonKind.STRING;
    return (areStrings || (smaller.kind().isNumeric() && larger.kind().isNumeric()))
        && order(smaller, larger) < 0;
  }
}
