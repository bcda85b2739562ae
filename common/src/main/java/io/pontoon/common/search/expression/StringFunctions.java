package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The functions on strings. Like Redis's, they count bytes and know only ASCII letters. */
@NullMarked
final class StringFunctions {
  private static final int SPLIT_MAX = 1024;

  private StringFunctions() {}

  /**
   * Changes the case of ASCII letters: the alphabet that begins at {@code from} is mapped to the
   * one that begins at {@code to}.
   */
  static Value changeCase(Call call, char from, char to) {
    if (!(call.get(0) instanceof Value.Text(String text))) {
      return Values.NULL;
    }
    char[] letters = text.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] >= from && letters[i] < from + 26) {
        letters[i] = (char) (letters[i] - from + to);
      }
    }
    return Value.of(new String(letters));
  }

  /** Counts overlapping occurrences in linear time (Knuth, Morris and Pratt). */
  static Value contains(Call call) {
    String text = call.text(0);
    String part = call.text(1);
    if (part.isEmpty()) {
      return Value.of(text.length() + 1);
    }
    int[] border = new int[part.length() + 1];
    for (int i = 1; i < part.length(); i++) {
      border[i + 1] = extend(part, border, border[i], part.charAt(i));
    }
    int count = 0;
    int matched = 0;
    for (int i = 0; i < text.length(); i++) {
      matched = extend(part, border, matched, text.charAt(i));
      if (matched == part.length()) {
        count++;
        matched = border[matched];
      }
    }
    return Value.of(count);
  }

  private static int extend(String part, int[] border, int matched, char next) {
    int length = matched;
    while (length > 0 && part.charAt(length) != next) {
      length = border[length];
    }
    return part.charAt(length) == next ? length + 1 : 0;
  }

  /** A negative offset counts from the end, and a negative length leaves out the last bytes. */
  static Value substring(Call call) {
    String text = call.text(0);
    long offset = call.integer(1);
    long length = call.integer(2);
    int start = Math.clamp(offset < 0 ? text.length() + offset : offset, 0, text.length());
    int end = Math.clamp(length + (length < 0 ? text.length() : start), start, text.length());
    return Value.of(text.substring(start, end));
  }

  static Value format(Call call) {
    String format = call.text(0);
    StringBuilder out = new StringBuilder();
    int argument = 1;
    int at = 0;
    while (at < format.length()) {
      char c = format.charAt(at++);
      if (c != '%') {
        out.append(c);
      } else if (at == format.length()) {
        throw new SearchException("Bad format string!");
      } else if (format.charAt(at++) == '%') {
        out.append('%');
      } else if (argument == call.count()) {
        throw new SearchException("Not enough arguments for format");
      } else if (format.charAt(at - 1) != 's') {
        throw new SearchException("Unknown format specifier passed");
      } else {
        Value value = call.get(argument++);
        out.append(Values.isNull(value) ? "(null)" : Values.text(value));
      }
    }
    return Value.of(out.toString());
  }

  static Value split(Call call) {
    String text = call.text(0);
    BitSet separators = characters(call.textOr(1, ","));
    BitSet stripped = characters(call.textOr(2, " "));
    List<Value> parts = new ArrayList<>();
    int next = 0;
    while (next < text.length() && parts.size() < SPLIT_MAX) {
      int start = next;
      int end = start;
      while (end < text.length() && !separators.get(text.charAt(end))) {
        end++;
      }
      next = end + 1;
      while (start < end && stripped.get(text.charAt(start))) {
        start++;
      }
      while (start < end && stripped.get(text.charAt(end - 1))) {
        end--;
      }
      if (start < end) {
        parts.add(Value.of(text.substring(start, end)));
      }
    }
    Value result = new Value.Array(parts);
    call.row().handle(Values.bytes(result));
    return result;
  }

  static Value toNumber(Call call) {
    OptionalDouble number = Values.number(call.get(0));
    if (number.isEmpty()) {
      String text = SearchException.excerpt(Values.text(call.get(0)));
      throw new SearchException("to_number: cannot convert string '" + text + "'");
    }
    return Value.of(number.getAsDouble());
  }

  private static BitSet characters(String text) {
    BitSet set = new BitSet();
    text.chars().forEach(set::set);
    return set;
  }
}
