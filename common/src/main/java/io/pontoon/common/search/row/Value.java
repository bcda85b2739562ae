package io.pontoon.common.search.row;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The value of one property in a row. A property without a value is Java's null. */
@NullMarked
public sealed interface Value {
  /** JSON's null, which is also the result of a function that cannot compute a value. */
  record Null() implements Value {}

  record Numeric(double number) implements Value {}

  /** A binary string, with each byte as one character (ISO 8859-1). */
  record Text(String bytes) implements Value {}

  record Array(List<Value> items) implements Value {}

  /**
   * The matches of a JSONPath in dialect 3. Expressions, sorting and grouping use the first match,
   * and replies show {@code json}, the JSON text of all matches.
   */
  record Matches(Value first, String json) implements Value {}

  static Value of(double number) {
    return new Numeric(number);
  }

  static Value of(boolean truth) {
    return new Numeric(truth ? 1 : 0);
  }

  static Value of(String bytes) {
    return new Text(bytes);
  }

  /**
   * The value that expressions see: the first match of a {@link Matches}, and otherwise the value
   * itself.
   */
  default Value plain() {
    return this instanceof Matches matches ? matches.first() : this;
  }
}
