package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The FILTER of an index definition, which decides whether a key is a document. */
@NullMarked
public final class Condition {
  private final List<String> properties = new ArrayList<>();
  private final Expression expression;

  private Condition(String text) {
    expression = ExpressionParser.parseCondition(text, this::column);
  }

  public static Condition parse(String text) {
    return new Condition(text);
  }

  /** The names that the expression reads, without their {@code @}. */
  public List<String> properties() {
    return List.copyOf(properties);
  }

  /**
   * Evaluates the condition with a Double, a byte string or null for each property. An error counts
   * as false, because a filter never fails a write.
   */
  public boolean test(Function<String, @Nullable Object> values) {
    Row row = new Row("");
    for (int i = 0; i < properties.size(); i++) {
      row.set(i, Values.from(values.apply(properties.get(i))));
    }
    try {
      return Values.isTrue(expression.evaluate(row));
    } catch (SearchException e) {
      return false;
    }
  }

  private int column(String name) {
    if (!properties.contains(name)) {
      properties.add(name);
    }
    return properties.indexOf(name);
  }
}
