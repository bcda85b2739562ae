package io.pontoon.common.search.query;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.text.TermPattern;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one {@link Clause} asks of a document. */
@NullMarked
public sealed interface Operator {
  /** The operators without parameters. Their operands are the clause's children. */
  enum Logic implements Operator {
    ALL,
    NOTHING,
    AND,
    /** An intersection whose children are adjacent and in order. */
    PHRASE,
    OR,
    NOT,
    OPTIONAL
  }

  /**
   * A word of a text, or a tag.
   *
   * @param tagField null for text
   */
  record Term(@Nullable Field tagField, String text, Origin origin) implements Operator {}

  /** Where a term comes from, which decides whether it is stemmed. */
  enum Origin {
    WORD,
    QUOTED,
    EXPANSION
  }

  /**
   * The terms that fit a pattern.
   *
   * @param number its position among the query's patterns
   * @param tagField null for text
   */
  record Pattern(int number, @Nullable Field tagField, TermPattern terms) implements Operator {}

  /** A union of tags, which are the clause's children. */
  record Tags(Field field) implements Operator {}

  record Range(Field field, double min, boolean minOpen, double max, boolean maxOpen)
      implements Operator {}

  record Circle(Field field, double longitude, double latitude, double radius, String unit)
      implements Operator {
    /** The radius in meters; NaN if the unit is unknown. */
    public double meters() {
      return radius
          * switch (unit) {
            case "m" -> 1;
            case "km" -> 1000;
            case "mi" -> 1609.34;
            case "ft" -> 0.3048;
            default -> Double.NaN;
          };
    }
  }

  /** The spatial relation of a document's shape to the query's. */
  enum Relation {
    CONTAINS,
    WITHIN,
    DISJOINT,
    INTERSECTS
  }

  /** A comparison with a point or polygon in well-known text, which nodes parse. */
  record Shape(Field field, Relation relation, String text) implements Operator {}

  record Missing(Field field) implements Operator {}

  record Keys(List<String> keys) implements Operator {}

  record VectorRange(VectorClause vector) implements Operator {}
}
