package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.JsonNode;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/** A condition in a path. */
@NullMarked
sealed interface Filter {
  record Any(List<Filter> filters) implements Filter {}

  record All(List<Filter> filters) implements Filter {}

  record Not(Filter filter) implements Filter {}

  record Exists(Query query) implements Filter {}

  /**
   * Matches if the test holds for any pair of values that the terms select. {@code !=} is the
   * negation of {@code ==}.
   */
  record AnyPair(Term left, BiPredicate<JsonNode, JsonNode> test, Term right) implements Filter {}

  /**
   * A comparison in log entries of cluster version 8, where an operand that selects several values
   * counts as missing.
   */
  record Comparison(Term left, Operator operator, Term right) implements Filter {}

  /** A regular expression match in log entries of cluster version 8; see {@link Comparison}. */
  record Match(Term text, Term pattern, Regex regex) implements Filter {}

  /**
   * The comparison operators. Each is listed before any operator whose symbol is a prefix of its
   * own.
   */
  enum Operator {
    EQUAL("=="),
    NOT_EQUAL("!="),
    AT_MOST("<="),
    AT_LEAST(">="),
    LESS("<"),
    GREATER(">");

    final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }
  }

  /** An operand. */
  sealed interface Term {}

  record Literal(JsonNode value) implements Term {}

  /** A path from the document's root or from the current value. */
  record Query(boolean isAbsolute, List<Segment> segments) implements Term {}
}
