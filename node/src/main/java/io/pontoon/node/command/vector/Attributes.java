package io.pontoon.node.command.vector;

import io.pontoon.node.command.Work;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads top-level fields from an element's attributes. Redis does not validate them, and its
 * filters see the fields before a syntax error, so the strict JSON parser cannot be used.
 */
@NullMarked
final class Attributes {
  private static final int DEPTH_MAX = 64;

  private final TextCursor in = new TextCursor(new byte[0]);
  private final ElementPages elements;
  private final LongConsumer budget;
  private final int bytesOfStep;

  Attributes(ElementPages elements, LongConsumer budget, int bytesOfStep) {
    this.elements = elements;
    this.budget = budget;
    this.bytesOfStep = bytesOfStep;
  }

  /** Loads the attributes of this element. */
  Attributes load(int number) {
    elements.loadAttributes(number, in);
    return this;
  }

  /**
   * The cost in steps of one {@link #read} of the loaded attributes, which the caller must charge.
   */
  int stepsOfScan() {
    return in.length() / bytesOfStep;
  }

  /**
   * Gets the {@link FilterOperator} values of the fields with these sorted names. Returns false if
   * there are no attributes, or if a field is missing, damaged or an object.
   */
  boolean read(byte[][] names, @Nullable Object[] values) {
    in.rewind();
    Arrays.fill(values, null);
    int left = names.length;
    for (char before = '{'; left > 0; before = ',') {
      if (!in.take(before) || in.peek(0) != '"' || !in.skipQuoted() || !in.take(':')) {
        return false;
      }
      int field = in.findToken(names);
      if (field < 0 || values[field] != null) {
        skipValue();
        continue;
      }
      values[field] = value(0);
      if (values[field] == null) {
        return false;
      }
      left--;
    }
    return in.length() > 0;
  }

  private void skipValue() {
    for (int depth = 0; in.hasMore(); ) {
      char next = in.peek(0);
      if (depth <= 0 && (next == ',' || next == '}')) {
        return;
      }
      depth += next == '[' || next == '{' ? 1 : next == ']' || next == '}' ? -1 : 0;
      if (next == '"') {
        in.skipQuoted();
      } else {
        in.skip();
      }
    }
  }

  private @Nullable Object value(int depth) {
    budget.accept(Work.STEPS_OF_VISIT);
    if (in.peek(0) == '"') {
      String text = in.takeQuoted();
      return text == null ? null : unescaped(text);
    } else if (in.take('[')) {
      return depth < DEPTH_MAX ? array(depth + 1) : null;
    }
    in.skipWhile(c -> c > ' ' && c != ',' && c != ']' && c != '}');
    if (in.tokenIs("true") || in.tokenIs("false")) {
      return in.tokenIs("true") ? 1.0 : 0.0;
    } else if (in.tokenIs("null")) {
      return FilterOperator.NULL;
    }
    double number = in.tokenIs("") ? Double.NaN : in.tokenAsNumber();
    return Double.isNaN(number) ? null : number;
  }

  private @Nullable List<Object> array(int depth) {
    List<Object> values = new ArrayList<>();
    while (!in.take(']')) {
      Object next = values.isEmpty() || in.take(',') ? value(depth) : null;
      if (next == null) {
        return null;
      }
      values.add(next);
    }
    return values;
  }

  /** Removes the escapes from a string. Like Redis, it does not decode Unicode escapes. */
  private static String unescaped(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      int control = text.charAt(i) == '\\' ? "nrt".indexOf(text.charAt(++i)) : -1;
      plain.append(control < 0 ? text.charAt(i) : "\n\r\t".charAt(control));
    }
    return plain.toString();
  }
}
