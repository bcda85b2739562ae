package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The evaluated arguments of one function call. */
@NullMarked
record Call(String function, List<Value> arguments, Row row) {
  int count() {
    return arguments.size();
  }

  Value get(int i) {
    return arguments.get(i);
  }

  /** Argument {@code i}, which must be a string. */
  String text(int i) {
    if (get(i) instanceof Value.Text(String text)) {
      return text;
    }
    throw invalid(i, "VALIDATE_ARG__STRING(v, 0)", "a string");
  }

  String textOr(int i, String absent) {
    return i < count() ? text(i) : absent;
  }

  /** Argument {@code i}, which must be a number, without its fraction. */
  int integer(int i) {
    if (get(i) instanceof Value.Numeric(double number)) {
      return (int) number;
    }
    throw invalid(i, "VALIDATE_ARG__TYPE(v, RSValueType_Number)", "a number");
  }

  /** Argument {@code i} converted to a number, or NaN. */
  double number(int i) {
    return Values.number(get(i)).orElse(Double.NaN);
  }

  private SearchException invalid(int i, String check, String expected) {
    // Redis's errors name types by these numbers.
    int type =
        switch (get(i)) {
          case Value.Numeric _ -> 1;
          case Value.Text _ -> 3;
          case Value.Array _ -> 6;
          default -> 4;
        };
    String where = "for argument " + i + " in function '" + function + "'. ";
    return new SearchException(
        "Invalid type (" + type + ") " + where + check + " was false. Expected " + expected,
        "Invalid type " + where + "Expected " + expected);
  }
}
