package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.common.search.text.Tokenizer;
import io.pontoon.common.search.text.WordForms;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Prints a query's syntax tree in the format of FT.EXPLAIN. */
@NullMarked
public final class Explanation {
  private static final int BYTES_MAX = 16 << 20;

  private final IndexDefinition definition;
  private final boolean repliesAsRedis8;
  private final StringBuilder out = new StringBuilder();

  private Explanation(Query query) {
    this.definition = query.definition();
    this.repliesAsRedis8 = query.repliesAsRedis8();
  }

  /** Explains the arguments of FT.EXPLAIN that follow the index's name. */
  public static String of(List<String> words, IndexDefinition definition, int defaultDialect) {
    return of(query(words, definition, defaultDialect));
  }

  /** Parses the arguments of FT.EXPLAIN, in which vectors may have any size. */
  public static Query query(List<String> words, IndexDefinition definition, int defaultDialect) {
    return new SearchRequest(words, definition, defaultDialect, false).query();
  }

  public static String of(Query query) {
    Explanation explanation = new Explanation(query);
    StringBuilder out = explanation.out;
    VectorClause knn = query.knn();
    if (knn == null) {
      explanation.print(query.root(), 0);
      return out.toString();
    }
    out.append("VECTOR {");
    if (query.root().operator != Logic.ALL) {
      out.append('\n');
      explanation.print(query.root(), 1);
      out.append("} => {");
    }
    out.append("K=").append(knn.k()).append(" nearest vectors to ").append(target(knn));
    return out.append("}\n").toString();
  }

  private void print(Clause clause, int depth) {
    if (out.length() > BYTES_MAX) {
      throw new SearchException(
          "The explanation is longer than " + BYTES_MAX + " bytes; explain a part of the query");
    }
    out.repeat("  ", depth);
    BitSet fields = clause.fields;
    if (fields != null) {
      String names =
          fields.stream()
              .mapToObj(number -> definition.fields().get(number).name())
              .collect(Collectors.joining("|"));
      out.append('@').append(fields.isEmpty() ? "NULL" : names).append(':');
    }
    out.append(
        clause.written.isEmpty() || !repliesAsRedis8
            ? head(clause.operator)
            : tag(clause.written, depth));
    if (repliesAsRedis8 && clause.operator instanceof Operator.Term) {
      out.append(
          clause.weight == 1
              ? "\n"
              : " => {$weight: " + ByteStrings.shortNumber(clause.weight) + ";}\n");
      return;
    }
    if (!clause.children.isEmpty()) {
      out.append('\n');
      clause.children.forEach(child -> print(child, depth + 1));
      out.repeat("  ", depth).append('}');
    }
    List<String> attributes = new ArrayList<>();
    if (clause.weight != 1) {
      attributes.add("$weight: " + ByteStrings.shortNumber(clause.weight) + ";");
    }
    if (clause.slop != Clause.ANY_SLOP) {
      attributes.add("$slop: " + clause.slop + ";");
    }
    if (clause.slop != Clause.ANY_SLOP || clause.inOrder()) {
      attributes.add("$inorder: " + clause.inOrder() + ";");
    }
    out.append(attributes.isEmpty() ? "" : " => { " + String.join(" ", attributes) + " }");
    out.append('\n');
  }

  /** Prints a tag. As in Redis, one with spaces is shown as the intersection of its words. */
  private static String tag(List<String> written, int depth) {
    List<String> words = written.stream().map(word -> word.isEmpty() ? "\"\"" : word).toList();
    String line = "\n" + "  ".repeat(depth);
    if ((long) words.size() * line.length() > BYTES_MAX || words.size() == 1) {
      return String.join(" ", words);
    }
    return "INTERSECT {" + line + "  " + String.join(line + "  ", words) + line + "}";
  }

  private String head(Operator operator) {
    return switch (operator) {
      case Logic.ALL -> "<WILDCARD>";
      case Logic.NOTHING -> "<empty>";
      case Logic.AND -> "INTERSECT {";
      case Logic.PHRASE -> "EXACT {";
      case Logic.OR -> "UNION {";
      case Logic.NOT -> "NOT{";
      case Logic.OPTIONAL -> "OPTIONAL{";
      case Operator.Term term -> term(term);
      case Operator.Pattern pattern -> pattern(pattern.terms());
      case Operator.Tags tags -> "TAG:@" + tags.field().name() + " {";
      case Operator.Range range ->
          "NUMERIC {%s %s @%s %s %s}"
              .formatted(
                  fixed(range.min()),
                  range.minOpen() ? "<" : "<=",
                  range.field().name(),
                  range.maxOpen() ? "<" : "<=",
                  fixed(range.max()));
      case Operator.Circle circle ->
          "GEO %s:{%s,%s --> %s %s}"
              .formatted(
                  circle.field().name(),
                  fixed(circle.longitude()),
                  fixed(circle.latitude()),
                  fixed(circle.radius()),
                  circle.unit());
      case Operator.Shape shape ->
          "GEOSHAPE{" + number(shape.relation()) + " " + shape.text() + "}";
      case Operator.Missing missing -> "ISMISSING{" + missing.field().name() + "}";
      case Operator.Keys keys -> "IDS {" + String.join(",", keys.keys()) + "}";
      case Operator.VectorRange range ->
          "VECTOR {Vectors that are within %s distance radius from %s}"
              .formatted(ByteStrings.shortNumber(range.vector().radius()), target(range.vector()));
    };
  }

  private static int number(Operator.Relation relation) {
    return switch (relation) {
      case CONTAINS -> 1;
      case WITHIN -> 2;
      case DISJOINT -> 3;
      case INTERSECTS -> 4;
    };
  }

  private static String term(Operator.Term term) {
    if (term.origin() != Operator.Origin.EXPANSION) {
      return term.text().isEmpty() ? "\"\"" : term.text();
    }
    return term.text().replace(WordForms.STEM_MARK, '+').replace(WordForms.SOUND_MARK, '<')
        + "(expanded)";
  }

  private String pattern(TermPattern terms) {
    return switch (terms.kind()) {
      case PREFIX -> "PREFIX{" + terms.text() + "*}";
      case SUFFIX -> "SUFFIX{*" + terms.text() + "}";
      case INFIX -> "INFIX{*" + terms.text() + "*}";
      case WILDCARD ->
          "WILDCARD{" + (repliesAsRedis8 ? Tokenizer.unescape(terms.text()) : terms.text()) + "}";
      case FUZZY -> "FUZZY{" + terms.text() + "}";
    };
  }

  private static String target(VectorClause vector) {
    return "`$"
        + vector.parameter()
        + "` in vector index associated with field @"
        + vector.field().name()
        + vector.tuning()
        + (vector.yieldsDistance() ? ", yields distance as `" + vector.distanceName() + "`" : "");
  }

  private static String fixed(double number) {
    return Double.isFinite(number)
        ? String.format(Locale.ROOT, "%f", number)
        : ByteStrings.shortNumber(number);
  }
}
