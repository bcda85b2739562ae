package io.pontoon.common.lua.code;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.syntax.Expression;

/**
 * Where a value comes from, for messages such as "attempt to index local 't'".
 *
 * @param kind local, upvalue, global, field or method
 */
public record Origin(String kind, String name) {
  /** Null when the value is computed. */
  static Origin of(Expression value) {
    return switch (value) {
      case Expression.Local local -> new Origin("local", local.variable().name());
      case Expression.Upvalue upvalue -> new Origin("upvalue", upvalue.variable().name());
      case Expression.Global global -> new Origin("global", global.name());
      case Expression.Method method -> new Origin("method", method.name());
      case Expression.Index index -> new Origin("field", fieldName(index.key()));
      case Expression.Parenthesized outer -> of(outer.inner());
      default -> null;
    };
  }

  private static String fieldName(Expression key) {
    return switch (key) {
      case Expression.Constant(String name) -> Ascii.untilZero(name);
      case Expression.Parenthesized outer -> fieldName(outer.inner());
      default -> "?";
    };
  }

  public boolean isMethod() {
    return kind.equals("method");
  }
}
