package io.pontoon.common.search.query;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.text.TermPattern;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The checks of a query's clauses under {@link QuerySettings#isStrict}. */
@NullMarked
final class StrictClauses {
  private StrictClauses() {}

  static void check(Clause clause, IndexDefinition definition) {
    if (clause.operator == Logic.AND || clause.operator == Logic.PHRASE) {
      checkOrder(clause, definition);
    } else if (clause.operator instanceof Operator.Pattern pattern && pattern.tagField() == null) {
      checkSuffixes(clause, pattern.terms().kind(), definition);
    }
  }

  private static void checkOrder(Clause clause, IndexDefinition definition) {
    boolean needsOrder = clause.slop != Clause.ANY_SLOP || clause.inOrder != null;
    if (!needsOrder || !definition.json() || definition.has(IndexDefinition.Option.NOOFFSETS)) {
      return;
    }
    for (Field field : textFields(clause, definition)) {
      if (!field.name().equals(field.identifier()) && selectsSeveral(field.identifier())) {
        throw new SearchException(
            "slop/inorder are not supported for field with undefined ordering `"
                + field.name()
                + "`");
      }
    }
  }

  /**
   * Whether a JSONPath can select several values: it has a descent, a wildcard, a filter, a slice
   * or a union.
   */
  private static boolean selectsSeveral(String path) {
    String unquoted = path.replaceAll("'[^']*+'|\"[^\"]*+\"", "");
    return unquoted.matches("(?s).*(\\.[.*]|\\[[-\\d ]*+[*?:,]).*");
  }

  private static void checkSuffixes(
      Clause clause, TermPattern.Kind kind, IndexDefinition definition) {
    SearchException.refuse(
        kind != TermPattern.Kind.PREFIX
            && kind != TermPattern.Kind.FUZZY
            && clause.fields != null
            && definition.fields().stream().anyMatch(StrictClauses::hasSuffixes)
            && !textFields(clause, definition).stream().allMatch(StrictClauses::hasSuffixes),
        "Contains query on fields without WITHSUFFIXTRIE support");
  }

  private static boolean hasSuffixes(Field field) {
    return field.type() == FieldType.TEXT && field.has(Field.Flag.WITHSUFFIXTRIE);
  }

  private static List<Field> textFields(Clause clause, IndexDefinition definition) {
    BitSet named = clause.fields;
    return definition.fields().stream()
        .filter(
            field -> field.type() == FieldType.TEXT && (named == null || named.get(field.number())))
        .toList();
  }
}
