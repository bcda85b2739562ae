package io.pontoon.node.search.match;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.shape.ShapeIndex;
import io.pontoon.node.search.shape.Shapes;
import io.pontoon.node.search.vector.Candidates;
import io.pontoon.node.search.vector.RangeSearch;
import io.pontoon.node.store.table.Dictionary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Builds the matchers of a query, and then prepares its terms, keys and vector ranges in slices.
 */
@NullMarked
final class MatcherTree {
  private static final long UNITS_OF_MATCHER = 5;

  private final Evaluation evaluation;
  private final IndexContents contents;
  private final TextStatistics statistics;
  private final Visibility visibility;
  private final BitSet textFields = new BitSet();
  private final List<TermMatcher> unresolved = new ArrayList<>();

  /**
   * The remaining preparation steps. Each does some work per call, and returns true when it is
   * finished.
   */
  private final Deque<BooleanSupplier> preparations = new ArrayDeque<>();

  /**
   * Maps a vector range to the matcher of the nested intersection that contains it. The key is the
   * name of the range's distance field.
   */
  private final Map<String, Matcher> aroundRanges = new TreeMap<>();

  private final Matcher root;
  private int size;
  private int expanded;
  private int shapePoints;

  MatcherTree(
      Evaluation evaluation, Clause clause, TextStatistics statistics, Visibility visibility) {
    this.evaluation = evaluation;
    this.contents = evaluation.contents;
    this.statistics = statistics;
    this.visibility = visibility;
    contents.textFields().forEach(field -> textFields.set(field.number()));
    root = build(clause, 0);
    evaluation.budget.spend(UNITS_OF_MATCHER * size);
  }

  /** Returns true when {@link #root} is ready. */
  boolean prepare() {
    while (!unresolved.isEmpty() || !preparations.isEmpty()) {
      if (evaluation.budget.isSpent()) {
        return false;
      }
      if (!unresolved.isEmpty()) {
        unresolved.removeLast().resolve();
      } else if (preparations.getFirst().getAsBoolean()) {
        preparations.removeFirst();
      }
    }
    return true;
  }

  Matcher root() {
    return root;
  }

  /** The number of matchers. */
  int size() {
    return size;
  }

  private Matcher build(Clause clause, int depth) {
    size++;
    List<Matcher> children = new ArrayList<>(clause.children().size());
    clause.children().forEach(child -> children.add(build(child, depth + 1)));
    double weight = clause.weight();
    return switch (clause.operator()) {
      case Logic.ALL -> new BitsMatcher(evaluation, weight, contents.documents().live());
      case Logic.NOTHING -> nothing();
      case Logic.AND, Logic.PHRASE -> intersection(clause, children, depth);
      case Logic.OR -> new OrMatcher(evaluation, weight, children, depth, false);
      case Logic.NOT -> new NotMatcher(evaluation, children.getFirst(), depth);
      case Logic.OPTIONAL -> new OptionalMatcher(evaluation, weight, children.getFirst());
      case Operator.Tags _ -> new OrMatcher(evaluation, weight, children, depth, false);
      case Operator.Term term -> term(term.tagField(), term.text(), weight, limited(clause));
      case Operator.Pattern pattern -> {
        expand(pattern, limited(clause), children);
        yield new OrMatcher(evaluation, weight, children, depth, true);
      }
      case Operator.Range range -> {
        NumberIndex numbers = numbers(range.field());
        yield numbers == null
            ? nothing()
            : estimated(RangeMatcher.of(evaluation, weight, numbers, range));
      }
      case Operator.Circle circle -> {
        NumberIndex points = numbers(circle.field());
        yield points == null
            ? nothing()
            : estimated(RangeMatcher.of(evaluation, weight, points, circle));
      }
      case Operator.Missing missing ->
          new BitsMatcher(
              evaluation, 0, Objects.requireNonNull(contents.field(missing.field()).missing()));
      case Operator.Shape shape -> shape(shape, weight);
      case Operator.Keys keys -> keys(keys.keys().iterator());
      case Operator.VectorRange range -> vectorRange(range.vector(), weight);
    };
  }

  /** Schedules the terms of a pattern as preparation steps, because there may be many. */
  private void expand(Operator.Pattern pattern, @Nullable BitSet fields, List<Matcher> into) {
    int most = evaluation.scoring.query.expansionsMax();
    Iterator<String> texts = statistics.expansions(pattern.number()).iterator();
    preparations.add(() -> {
      if (!texts.hasNext() || into.size() >= most) {
        return true;
      }
      TermCounter.checkExpanded(++expanded);
      size++;
      into.add(term(pattern.tagField(), texts.next(), 1, fields));
      evaluation.budget.spend(UNITS_OF_MATCHER);
      return false;
    });
  }

  private Matcher intersection(Clause clause, List<Matcher> children, int depth) {
    Matcher matcher = new AndMatcher(evaluation, clause, children);
    for (Clause child : clause.children()) {
      if (depth > 0
          && child.operator() instanceof Operator.VectorRange range
          && range.vector().yieldsDistance()) {
        aroundRanges.put(range.vector().distanceName(), matcher);
      }
    }
    return matcher;
  }

  /**
   * Whether a vector range reports a distance for a document. It does not if the document fails the
   * enclosing intersection.
   */
  boolean yields(VectorClause range, int document) {
    Matcher around = aroundRanges.get(range.distanceName());
    return around == null || around.evaluate(document);
  }

  /** Schedules a range's estimate as a preparation step, because it takes two tree searches. */
  private Matcher estimated(Matcher range) {
    preparations.add(() -> {
      evaluation.budget.spend(60);
      return range.estimate() >= 0;
    });
    return range;
  }

  private Matcher nothing() {
    return new ListMatcher(evaluation, 0);
  }

  private @Nullable NumberIndex numbers(Field field) {
    return field.has(Field.Flag.NOINDEX) ? null : contents.field(field).numbers();
  }

  /**
   * The text fields that a clause is limited to; null if it excludes none, so that occurrences need
   * no check.
   */
  private @Nullable BitSet limited(Clause clause) {
    BitSet fields = clause.fields();
    return textFields.equals(fields) ? null : fields;
  }

  private Matcher term(
      @Nullable Field tagField, String text, double weight, @Nullable BitSet fields) {
    Terms terms = contents.terms(tagField);
    if (terms == null) {
      return nothing();
    }
    unresolved.add(
        new TermMatcher(
            evaluation, weight, terms, tagField, text, tagField == null ? fields : null));
    return unresolved.getLast();
  }

  private Matcher shape(Operator.Shape condition, double weight) {
    ShapeIndex shapes = contents.field(condition.field()).shapes();
    if (shapes == null) {
      return nothing();
    }
    ShapeMatcher matcher = new ShapeMatcher(evaluation, weight, shapes, condition);
    preparations.add(() -> {
      int points = matcher.prepare();
      size += points; // a point takes about as much heap as a matcher
      shapePoints += points;
      if (shapePoints > Shapes.POINTS_MAX) {
        throw new SearchException(
            "The shapes of a query are limited to " + Shapes.POINTS_MAX + " points; simplify them");
      }
      return true;
    });
    return matcher;
  }

  private Matcher keys(Iterator<String> keys) {
    ListMatcher matcher = new ListMatcher(evaluation, 0);
    preparations.add(() -> {
      byte[] key = ByteStrings.bytes(keys.next());
      int document = contents.documents().find(key, visibility::sees);
      if (document != Dictionary.ABSENT) {
        matcher.members.add(document);
      }
      evaluation.budget.spend(30 + key.length / 16);
      return !keys.hasNext();
    });
    return matcher;
  }

  private Matcher vectorRange(VectorClause clause, double weight) {
    ListMatcher matcher = new ListMatcher(evaluation, weight);
    RangeSearch search =
        Matches.vectors(contents, clause)
            .within(
                clause.blob(),
                clause.radius(),
                clause.epsilon(),
                new Candidates(null, visibility::sees, false));
    preparations.add(() -> {
      if (Matches.advance(search, evaluation.budget)) {
        matcher.members = search.documents();
      }
      return search.done();
    });
    return matcher;
  }
}
