package io.pontoon.node.command.vector;

import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.StepBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads top-level fields from an element's attributes. Redis does not validate them, and its
 * filters see the fields before a mistake, so the strict parser of JSON documents does not serve
 * here.
 */
@NullMarked
final class Attributes {
  private static final int DEPTH_MAX = 64;

  private final TextCursor in;
  private final StepBudget budget;

  Attributes(byte[] json, StepBudget budget) {
    this.in = new TextCursor(json);
    this.budget = budget;
  }

  /**
   * The {@link FilterOperator} values of these fields; null if one is missing, damaged or an
   * object.
   */
  @Nullable Map<String, Object> read(Set<String> names) {
    Map<String, Object> found = new TreeMap<>();
    for (String before = "{"; found.size() < names.size(); before = ",") {
      String name = in.take(before) && in.peek(0) == '"' ? in.takeQuoted() : null;
      if (name == null || !in.take(":")) {
        return null;
      } else if (names.contains(name) && !found.containsKey(name)) {
        Object value = value(0);
        if (value == null) {
          return null;
        }
        found.put(name, value);
      } else {
        skipValue();
      }
    }
    return found;
  }

  private void skipValue() {
    for (int depth = 0; in.hasMore() && (depth > 0 || ",}".indexOf(in.peek(0)) < 0); ) {
      char next = in.peek(0);
      depth += next == '[' || next == '{' ? 1 : next == ']' || next == '}' ? -1 : 0;
      if (next == '"') {
        in.takeQuoted();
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
    } else if (in.take("[")) {
      return depth < DEPTH_MAX ? array(depth + 1) : null;
    }
    String word = in.takeWhile(c -> c > ' ' && ",]}".indexOf(c) < 0);
    return switch (word) {
      case "true" -> 1.0;
      case "false" -> 0.0;
      case "null" -> FilterOperator.NULL;
      default -> {
        double number = FilterOperator.parse(word);
        yield word.isEmpty() || Double.isNaN(number) ? null : number;
      }
    };
  }

  private @Nullable List<Object> array(int depth) {
    List<Object> values = new ArrayList<>();
    while (!in.take("]")) {
      Object next = values.isEmpty() || in.take(",") ? value(depth) : null;
      if (next == null) {
        return null;
      }
      values.add(next);
    }
    return values;
  }

  /** Like Redis, it decodes no Unicode escapes. */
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
