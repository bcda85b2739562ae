package io.pontoon.common.search.expression;

import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The function {@code parsetime}: C's {@code strptime} in the C locale. As in Redis, a zone is read
 * but not applied, and text after the format's end is ignored.
 */
@NullMarked
final class TimeParser {
  private final String text;
  private int at;
  private boolean failed;
  private long year = 1900;
  private long century = -1;
  private long month = 1;
  private long day;
  private long dayOfYear;
  private long hour;
  private long minute;
  private long second;
  private boolean twelveHours;
  private boolean afternoon;
  private long epochSeconds = -1;

  private TimeParser(String text) {
    this.text = text;
  }

  static Value parse(Call call) {
    TimeParser parser = new TimeParser(call.text(0));
    call.row().handle(32L * call.text(1).length());
    parser.read(call.text(1));
    return parser.failed ? Values.NULL : Value.of((double) parser.seconds());
  }

  private long seconds() {
    if (epochSeconds >= 0) {
      return epochSeconds;
    }
    long fullYear = century < 0 ? year : century * 100 + year % 100;
    boolean byDayOfYear = day == 0 && dayOfYear > 0;
    long first = LocalDate.of((int) fullYear, byDayOfYear ? 1 : (int) month, 1).toEpochDay();
    long days = first + (byDayOfYear ? dayOfYear : day) - 1;
    long hours = twelveHours ? hour % 12 + (afternoon ? 12 : 0) : hour;
    return ((days * 24 + hours) * 60 + minute) * 60 + second;
  }

  private void read(String format) {
    int next = 0;
    while (next < format.length() && !failed) {
      char c = format.charAt(next++);
      if (Character.isWhitespace(c)) {
        skip(Character::isWhitespace);
      } else if (c != '%') {
        failed = !accept(String.valueOf(c), false);
      } else {
        while (next < format.length() && "-_0^#EO".indexOf(format.charAt(next)) >= 0) {
          next++;
        }
        convert(next < format.length() ? format.charAt(next++) : '?');
      }
    }
  }

  private void convert(char conversion) {
    switch (conversion) {
      case 'a', 'A' -> name(DayOfWeek.values());
      case 'b', 'B', 'h' -> month = name(Month.values());
      case 'C' -> century = number(0, 99);
      case 'd', 'e' -> day = number(1, 31);
      case 'H', 'k', 'I', 'l' -> {
        twelveHours = conversion == 'I' || conversion == 'l';
        hour = twelveHours ? number(1, 12) : number(0, 23);
      }
      case 'j' -> dayOfYear = number(1, 366);
      case 'm' -> month = number(1, 12);
      case 'M' -> minute = number(0, 59);
      case 'p' -> {
        afternoon = accept("PM", true);
        failed = !afternoon && !accept("AM", true);
      }
      case 's' -> epochSeconds = number(0, 9_999_999_999_999_999L);
      case 'S' -> second = number(0, 61);
      case 'u', 'w' -> number(0, 7);
      case 'U', 'V', 'W', 'g' -> number(0, 99);
      case 'G' -> number(0, 9999);
      case 'y' -> year = 1969 + (number(0, 99) + 31) % 100;
      case 'Y' -> year = number(0, 9999);
      case 'z' -> offset();
      case 'Z' -> {
        skip(Character::isWhitespace);
        skip(c -> !Character.isWhitespace(c));
      }
      case '%' -> failed = !accept("%", false);
      default -> {
        String expansion = TimeFormatter.expansion(conversion);
        if (expansion == null) {
          failed = true;
        } else {
          read(expansion);
        }
      }
    }
  }

  private void offset() {
    skip(Character::isWhitespace);
    if (accept("+", false) || accept("-", false)) {
      number(0, 99);
      skip(c -> c == ':' || (c >= '0' && c <= '9'));
    } else {
      failed = !accept("Z", false);
    }
  }

  /** Reads digits for as long as the number can stay within {@code max}. */
  private long number(long min, long max) {
    skip(Character::isWhitespace);
    int start = at;
    int end = Math.min(text.length(), at + String.valueOf(max).length());
    long number = 0;
    while (at < end && text.charAt(at) >= '0' && text.charAt(at) <= '9' && number * 10 <= max) {
      number = number * 10 + text.charAt(at++) - '0';
    }
    failed = at == start || number < min || number > max;
    return number;
  }

  /**
   * Reads one of {@code names}, in full or as its first three letters, and returns its 1-based
   * position.
   */
  private int name(Enum<?>[] names) {
    for (int i = 0; i < names.length; i++) {
      if (accept(names[i].name(), true) || accept(names[i].name().substring(0, 3), true)) {
        return i + 1;
      }
    }
    failed = true;
    return 1;
  }

  private boolean accept(String word, boolean anyCase) {
    boolean found = text.regionMatches(anyCase, at, word, 0, word.length());
    at += found ? word.length() : 0;
    return found;
  }

  private void skip(IntPredicate skipped) {
    while (at < text.length() && skipped.test(text.charAt(at))) {
      at++;
    }
  }
}
