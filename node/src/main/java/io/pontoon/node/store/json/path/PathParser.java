package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.Filter.Literal;
import io.pontoon.node.store.json.path.Filter.Operator;
import io.pontoon.node.store.json.path.Filter.Query;
import io.pontoon.node.store.json.path.Filter.Term;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Parses paths by recursive descent. The grammar is that of RFC 9535 without functions, and looser
 * where Redis's is: names may have hyphens and other symbols, and a dot may precede a bracket.
 */
@NullMarked
final class PathParser {
  /** The maximum nesting depth of parentheses and filters. */
  private static final int NESTING_MAX = 64;

  private final PathScanner in;
  private final JsonBudget budget;
  private final PathRules rules;
  private final boolean followsRedis8;
  private int nesting;

  PathParser(Slice path, JsonBudget budget, PathRules rules) {
    this.rules = rules;
    this.followsRedis8 = rules == PathRules.REDIS_8;
    this.in = new PathScanner(path, budget, followsRedis8);
    this.budget = budget;
  }

  List<Segment> parse(boolean isLegacy) {
    List<Segment> segments = new ArrayList<>();
    if (!isLegacy) {
      in.expect("$");
    } else if (in.peek() != '.' && in.peek() != '[') {
      segments.add(dotted(false));
    }
    addSegments(segments);
    if (in.peek() >= 0) {
      throw in.expectedOneOf("'.' or '['");
    }
    return segments;
  }

  private List<Segment> addSegments(List<Segment> segments) {
    while (in.skipSpace().peek() == '.' || in.peek() == '[') {
      boolean descends = in.take("..");
      if (!descends) {
        in.take(".");
      }
      if (followsRedis8) {
        in.skipSpace();
      }
      segments.add(in.take("[") ? bracketed(descends) : dotted(descends));
    }
    return segments;
  }

  private Segment dotted(boolean descends) {
    return new Segment(
        descends, List.of(in.take("*") ? new Selector.Wildcard() : new Selector.Name(in.name())));
  }

  private Segment bracketed(boolean descends) {
    List<Selector> selectors = new ArrayList<>(1);
    do {
      selectors.add(selector());
    } while (in.skipSpace().take(","));
    in.expect("]");
    return new Segment(descends, selectors);
  }

  private Selector selector() {
    if (in.skipSpace().take("*")) {
      return new Selector.Wildcard();
    } else if (in.take("?")) {
      return new Selector.Where(disjunction());
    } else if (in.isAtString()) {
      return new Selector.Name(in.string());
    }
    Long start = in.integer();
    if (in.skipSpace().take(":")) {
      Long end = in.integer();
      Long step = in.skipSpace().take(":") ? in.integer() : null;
      return new Selector.Range(start, end, step == null ? 1 : step);
    } else if (start == null) {
      throw in.expectedOneOf("an index, a slice, a quoted name, '*' or '?'");
    }
    return new Selector.Index(start);
  }

  private Filter disjunction() {
    if (++nesting > NESTING_MAX) {
      // This is a limit, not a syntax error, so commands must not treat it as a missing value.
      throw new JsonException(
          in.error("filters may be nested " + NESTING_MAX + " levels deep").reply());
    }
    List<Filter> filters = new ArrayList<>(1);
    do {
      filters.add(conjunction());
    } while (in.skipSpace().take("||"));
    nesting--;
    return filters.size() == 1 ? filters.getFirst() : new Filter.Any(filters);
  }

  private Filter conjunction() {
    List<Filter> filters = new ArrayList<>(1);
    do {
      filters.add(in.skipSpace().take("!") ? new Filter.Not(condition()) : condition());
    } while (in.skipSpace().take("&&"));
    return filters.size() == 1 ? filters.getFirst() : new Filter.All(filters);
  }

  private Filter condition() {
    if (in.skipSpace().take("(")) {
      Filter inner = disjunction();
      in.expect(")");
      return inner;
    }
    Term left = term();
    if (in.skipSpace().take("=~")) {
      return match(left, term());
    }
    for (Operator operator : Operator.values()) {
      if (in.take(operator.symbol)) {
        return switch (rules) {
          case VERSION_8 -> new Filter.Comparison(left, operator, term());
          case REDIS_7 -> Comparisons.ofRedis7(left, operator, term());
          case REDIS_8 -> Comparisons.of(left, operator, term());
        };
      }
    }
    if (left instanceof Query query) {
      return new Filter.Exists(query);
    }
    // Redis treats a condition that is only a constant as true, even the constant false. Pontoon
    // does the same for other constants, but rejects false as an error.
    if (followsRedis8 && left instanceof Literal(JsonNode value) && value.text().first() != 'f') {
      return new Filter.All(List.of());
    }
    throw in.error("expected a comparison");
  }

  private Filter match(Term text, Term pattern) {
    Regex regex = new Regex(budget);
    if (pattern instanceof Literal(JsonNode value)
        && value.kind() == JsonKind.STRING
        && !regex.compile(value.string())) {
      throw in.error("invalid regular expression");
    }
    return rules == PathRules.VERSION_8
        ? new Filter.Match(text, pattern, regex)
        : Comparisons.matching(text, followsRedis8 ? regex::findsInUnicode : regex::finds, pattern);
  }

  private Term term() {
    boolean isAbsolute = in.skipSpace().take("$");
    if (isAbsolute || in.take("@")) {
      List<Segment> segments = new ArrayList<>(1);
      if (followsRedis8
          && (in.isAtName() || in.peek() == '*')) { // in Redis the first dot is optional
        segments.add(dotted(false));
      }
      return new Query(isAbsolute, addSegments(segments));
    }
    return new Literal(JsonNode.of(in.isAtString() ? in.string() : in.scalar(), budget));
  }
}
