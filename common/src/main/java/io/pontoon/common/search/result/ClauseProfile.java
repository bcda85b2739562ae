package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.text.WordForms;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** The "Iterators profile" of FT.PROFILE: how many documents each clause matches by itself. */
@NullMarked
public final class ClauseProfile {
  private final Query query;
  private final TextStatistics statistics;
  private final Map<Clause, Long> counts = new LinkedHashMap<>();

  /** {@code answers} are the groups' answers to {@link Survey#COUNTS}. */
  public ClauseProfile(Query query, TextStatistics statistics, List<byte[]> answers) {
    this.query = query;
    this.statistics = statistics;
    List<Clause> clauses = Survey.clauses(query);
    for (byte[] answer : answers) {
      ByteReader in = new ByteReader(answer, 0, answer.length);
      clauses.forEach(clause -> counts.merge(clause, in.nextVarint(), Long::sum));
    }
  }

  /** The number of documents that the query selects; for KNN, an upper bound. */
  public long matches() {
    VectorClause knn = query.knn();
    return Math.min(count(query.root()), knn == null ? Long.MAX_VALUE : knn.k());
  }

  public Map<String, Object> describe() {
    if (query.knn() == null) {
      return describe(query.root());
    }
    Map<String, Object> entries = new LinkedHashMap<>();
    entries.put("Type", "VECTOR");
    entries.put("Estimated number of matches", matches());
    entries.put("Child iterator", describe(query.root()));
    return entries;
  }

  private Map<String, Object> describe(Clause clause) {
    Set<String> seen = new TreeSet<>();
    List<Clause> children =
        clause.children().stream()
            .filter(counts::containsKey)
            .filter(child -> !isUnusedForm(child) && !isRepeatedForm(child, seen))
            .toList();
    String type = type(clause.operator());
    if (children.size() == 1 && type.equals("UNION")) {
      return describe(children.getFirst());
    }
    Map<String, Object> entries = new LinkedHashMap<>();
    entries.put("Type", type);
    switch (clause.operator()) {
      case Operator.Term term ->
          entries.put(
              "Term",
              term.text().replace(WordForms.STEM_MARK, '+').replace(WordForms.SOUND_MARK, '<'));
      case Operator.Range range ->
          entries.put(
              "Term",
              ByteStrings.shortNumber(range.min()) + " - " + ByteStrings.shortNumber(range.max()));
      case Operator.Pattern pattern ->
          entries.put("Query type", pattern.terms().kind() + " - " + pattern.terms().text());
      default -> {}
    }
    entries.put("Estimated number of matches", count(clause));
    if (clause.operator() instanceof Operator.Pattern pattern) {
      int terms = Math.min(statistics.expansions(pattern.number()).size(), query.expansionsMax());
      entries.put("Child iterators", "The number of iterators in the union is " + terms);
    } else if (children.size() == 1 && !type.equals("INTERSECT")) {
      entries.put("Child iterator", describe(children.getFirst()));
    } else if (!children.isEmpty()) {
      entries.put("Child iterators", children.stream().map(this::describe).toList());
    }
    return entries;
  }

  private long count(Clause clause) {
    return counts.getOrDefault(clause, 0L);
  }

  /**
   * Whether the clause repeats an earlier term's text, and was added by expanding a word. Such
   * repeats occur because a word is among its own synonyms.
   */
  private static boolean isRepeatedForm(Clause clause, Set<String> seen) {
    return clause.operator() instanceof Operator.Term term
        && !seen.add(term.text())
        && term.origin() == Operator.Origin.EXPANSION;
  }

  private boolean isUnusedForm(Clause clause) {
    return clause.operator() instanceof Operator.Term term
        && term.origin() == Operator.Origin.EXPANSION
        && count(clause) == 0;
  }

  private static String type(Operator operator) {
    return switch (operator) {
      case Operator.Logic.ALL -> "WILDCARD";
      case Operator.Logic.NOTHING -> "EMPTY";
      case Operator.Logic.AND, Operator.Logic.PHRASE -> "INTERSECT";
      case Operator.Logic.OR -> "UNION";
      case Operator.Logic.NOT -> "NOT";
      case Operator.Logic.OPTIONAL -> "OPTIONAL";
      case Operator.Tags _, Operator.Pattern _ -> "UNION";
      case Operator.Term term -> term.tagField() == null ? "TEXT" : "TAG";
      case Operator.Range _ -> "NUMERIC";
      case Operator.Circle _ -> "GEO";
      case Operator.Shape _ -> "GEO-SHAPE";
      case Operator.Missing _ -> "MISSING";
      case Operator.Keys _ -> "ID-LIST";
      case Operator.VectorRange _ -> "METRIC - VECTOR DISTANCE";
    };
  }
}
