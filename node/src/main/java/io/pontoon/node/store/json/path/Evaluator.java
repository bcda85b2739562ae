package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.Filter.Operator;
import io.pontoon.node.store.json.path.Filter.Query;
import io.pontoon.node.store.json.path.Filter.Term;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.Slice;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates paths on one document, depth first, so that it keeps no list of matches. A method with
 * a visitor returns false as soon as the visitor does.
 */
@NullMarked
final class Evaluator {
  /**
   * The recursion limit, which protects the stack. Only a path with filters can reach it, because
   * each filter can start a nested walk from the document's root.
   */
  private static final int RECURSION_MAX = 400;

  private final JsonNode root;
  private final JsonBudget budget;
  private int recursion;

  Evaluator(JsonNode root, JsonBudget budget) {
    this.root = root;
    this.budget = budget;
  }

  /** Applies the segments from {@code next} on to a node. */
  boolean walk(List<Segment> segments, int next, JsonNode node, Predicate<JsonNode> visitor) {
    if (next == segments.size()) {
      return visitor.test(node);
    }
    if (!node.kind().isContainer()) {
      return true;
    }
    if (++recursion > RECURSION_MAX) {
      throw new JsonException(
          "ERR a path and its filters descend more than " + RECURSION_MAX + " levels");
    }
    Segment segment = segments.get(next);
    Predicate<JsonNode> rest = child -> walk(segments, next + 1, child, visitor);
    boolean goesOn = true;
    for (int i = 0; goesOn && i < segment.selectors().size(); i++) {
      goesOn = select(segment.selectors().get(i), node, rest);
    }
    if (goesOn && segment.descends()) {
      goesOn = node.forEachChild(child -> walk(segments, next, child, visitor));
    }
    recursion--;
    return goesOn;
  }

  private boolean select(Selector selector, JsonNode node, Predicate<JsonNode> visitor) {
    budget.step(1);
    return switch (selector) {
      case Selector.Name(Slice name) -> {
        JsonNode member = node.member(name);
        yield member == null || visitor.test(member);
      }
      case Selector.Wildcard _ -> node.forEachChild(visitor);
      case Selector.Index(long index) ->
          element(node, index < 0 ? node.size() + index : index, visitor);
      case Selector.Range range -> node.kind() != JsonKind.ARRAY || slice(range, node, visitor);
      case Selector.Where(Filter filter) ->
          node.forEachChild(child -> !holds(filter, child) || visitor.test(child));
    };
  }

  private static boolean element(JsonNode array, long index, Predicate<JsonNode> visitor) {
    return index < 0 || array.forEachElement((int) index, (int) index + 1, visitor);
  }

  private static boolean slice(Selector.Range range, JsonNode array, Predicate<JsonNode> visitor) {
    int size = array.size();
    long step = range.step();
    int lowest = step > 0 ? 0 : -1;
    int start = bound(range.start(), step > 0 ? 0 : size - 1, size, lowest);
    int end = bound(range.end(), step > 0 ? size : -1, size, lowest);
    if (step > 0 && step <= 16) { // for small steps, one scan is faster than many lookups
      return array.forEachElement(
          start, end, each -> (each.index() - start) % step != 0 || visitor.test(each));
    }
    for (long i = start; step > 0 ? i < end : step < 0 && i > end; i += step) {
      if (!element(array, i, visitor)) {
        return false;
      }
    }
    return true;
  }

  private static int bound(@Nullable Long given, int otherwise, int size, int lowest) {
    return given == null
        ? otherwise
        : Math.clamp(given < 0 ? size + given : given, lowest, size + lowest);
  }

  private boolean holds(Filter filter, JsonNode current) {
    budget.step(1);
    return switch (filter) {
      case Filter.Any(List<Filter> filters) -> anyIs(true, filters, current);
      case Filter.All(List<Filter> filters) -> !anyIs(false, filters, current);
      case Filter.Not(Filter inner) -> !holds(inner, current);
      case Filter.Exists(Query query) -> !walk(query, current, found -> false);
      case Filter.AnyPair(Term left, BiPredicate<JsonNode, JsonNode> test, Term right) ->
          anyValue(left, current, one -> anyValue(right, current, other -> test.test(one, other)));
      case Filter.Comparison(Term left, Operator operator, Term right) ->
          Comparisons.atVersion8(value(left, current), operator, value(right, current));
      case Filter.Match(Term text, Term pattern, Regex regex) -> {
        Slice subject = string(text, current);
        Slice source = subject == null ? null : string(pattern, current);
        yield subject != null && source != null && regex.finds(source, subject);
      }
    };
  }

  private boolean anyIs(boolean outcome, List<Filter> filters, JsonNode current) {
    for (Filter filter : filters) {
      if (holds(filter, current) == outcome) {
        return true;
      }
    }
    return false;
  }

  private boolean walk(Query query, JsonNode current, Predicate<JsonNode> visitor) {
    return walk(query.segments(), 0, query.isAbsolute() ? root : current, visitor);
  }

  private boolean anyValue(Term term, JsonNode current, Predicate<JsonNode> test) {
    return switch (term) {
      case Filter.Literal(JsonNode literal) -> test.test(literal);
      case Query query -> !walk(query, current, value -> !test.test(value));
    };
  }

  /** The value that a filter operand selects; null if it selects no value or several. */
  private @Nullable JsonNode value(Term term, JsonNode current) {
    if (term instanceof Filter.Literal(JsonNode literal)) {
      return literal;
    }
    JsonNode[] only = new JsonNode[1];
    Predicate<JsonNode> isFirst =
        found -> {
          boolean first = only[0] == null;
          only[0] = found;
          return first;
        };
    return walk((Query) term, current, isFirst) ? only[0] : null;
  }

  private @Nullable Slice string(Term term, JsonNode current) {
    JsonNode node = value(term, current);
    return node != null && node.kind() == JsonKind.STRING ? node.string() : null;
  }
}
