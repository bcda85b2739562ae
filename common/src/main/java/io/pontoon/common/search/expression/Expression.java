package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import org.jspecify.annotations.NullMarked;

/** A compiled expression whose properties are bound to columns. */
@NullMarked
public interface Expression {
  /** Throws {@link SearchException} if a value is missing or has the wrong type. */
  Value evaluate(Row row);

  /** The value of a column, which is an error if the row has none. */
  record Property(String name, int column) implements Expression {
    @Override
    public Value evaluate(Row row) {
      Value value = row.get(column);
      if (value == null) {
        throw new SearchException(
            "Could not find the value for a parameter name, consider using EXISTS if applicable for"
                + " "
                + SearchException.excerpt(name));
      }
      return value;
    }
  }
}
