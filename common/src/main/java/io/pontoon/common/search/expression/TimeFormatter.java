package io.pontoon.common.search.expression;

import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The function {@code timefmt}: C's {@code strftime} in UTC and the C locale. */
@NullMarked
final class TimeFormatter {
  private static final int LENGTH_MAX = 1023;
  private static final double SECONDS_MAX = 3e16;

  private final LocalDateTime time;
  private final StringBuilder out = new StringBuilder();

  /** The flag character of the current {@code %} conversion, or a space if it has none. */
  private char flag = ' ';

  private TimeFormatter(LocalDateTime time) {
    this.time = time;
  }

  static Value format(Call call) {
    String format = call.textOr(1, "%FT%TZ");
    LocalDateTime time = utc(call.number(0));
    if (time == null) {
      return Values.NULL;
    }
    TimeFormatter formatter = new TimeFormatter(time);
    formatter.append(format);
    String text = formatter.out.toString();
    call.row().handle(32L * text.length());
    return text.isEmpty() || text.length() > LENGTH_MAX ? Values.NULL : Value.of(text);
  }

  /** The time {@code seconds} after the epoch; null for NaN and beyond the calendar's range. */
  static @Nullable LocalDateTime utc(double seconds) {
    return Math.abs(seconds) <= SECONDS_MAX
        ? LocalDateTime.ofEpochSecond((long) seconds, 0, ZoneOffset.UTC)
        : null;
  }

  /**
   * The format that a conversion such as {@code %T} abbreviates, or null if it is not an
   * abbreviation.
   */
  static @Nullable String expansion(char conversion) {
    return switch (conversion) {
      case 'c' -> "%a %b %e %T %Y";
      case 'D', 'x' -> "%m/%d/%y";
      case 'F' -> "%Y-%m-%d";
      case 'r' -> "%I:%M:%S %p";
      case 'R' -> "%H:%M";
      case 'T', 'X' -> "%H:%M:%S";
      case 'n' -> "\n";
      case 't' -> "\t";
      default -> null;
    };
  }

  private void append(String format) {
    int at = 0;
    while (at < format.length() && out.length() <= LENGTH_MAX) {
      int start = at;
      char c = format.charAt(at++);
      if (c != '%') {
        out.append(c);
        continue;
      }
      flag = ' ';
      while (at < format.length() && "-_0^EO".indexOf(format.charAt(at)) >= 0) {
        char modifier = format.charAt(at++);
        flag = Character.isLetter(modifier) ? flag : modifier;
      }
      char conversion = at < format.length() ? format.charAt(at++) : '?';
      String expansion = expansion(conversion);
      if (expansion != null) {
        append(expansion);
      } else {
        String text = converted(conversion);
        out.append(text == null ? format.substring(start, at) : text);
      }
    }
  }

  private @Nullable String converted(char conversion) {
    int weekday = time.getDayOfWeek().getValue();
    return switch (conversion) {
      case 'a' -> name(time.getDayOfWeek()).substring(0, 3);
      case 'A' -> name(time.getDayOfWeek());
      case 'b', 'h' -> name(time.getMonth()).substring(0, 3);
      case 'B' -> name(time.getMonth());
      case 'C' -> padded(time.getYear() / 100, 2, "0");
      case 'd' -> padded(time.getDayOfMonth(), 2, "0");
      case 'e' -> padded(time.getDayOfMonth(), 2, " ");
      case 'g' -> padded(Math.floorMod(time.get(IsoFields.WEEK_BASED_YEAR), 100), 2, "0");
      case 'G' -> String.valueOf(time.get(IsoFields.WEEK_BASED_YEAR));
      case 'H' -> padded(time.getHour(), 2, "0");
      case 'I' -> padded((time.getHour() + 11) % 12 + 1, 2, "0");
      case 'j' -> padded(time.getDayOfYear(), 3, "0");
      case 'k' -> padded(time.getHour(), 2, " ");
      case 'l' -> padded((time.getHour() + 11) % 12 + 1, 2, " ");
      case 'm' -> padded(time.getMonthValue(), 2, "0");
      case 'M' -> padded(time.getMinute(), 2, "0");
      case 'p' -> time.getHour() < 12 ? "AM" : "PM";
      case 'P' -> time.getHour() < 12 ? "am" : "pm";
      case 's' -> String.valueOf(time.toEpochSecond(ZoneOffset.UTC));
      case 'S' -> padded(time.getSecond(), 2, "0");
      case 'u' -> String.valueOf(weekday);
      case 'U' -> padded((time.getDayOfYear() + 6 - weekday % 7) / 7, 2, "0");
      case 'V' -> padded(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2, "0");
      case 'w' -> String.valueOf(weekday % 7);
      case 'W' -> padded((time.getDayOfYear() + 7 - weekday) / 7, 2, "0");
      case 'y' -> padded(Math.floorMod(time.getYear(), 100), 2, "0");
      case 'Y' -> String.valueOf(time.getYear());
      case 'z' -> "+0000";
      case 'Z' -> "GMT";
      case '%' -> "%";
      default -> null;
    };
  }

  private String name(Enum<?> dayOrMonth) {
    String name = dayOrMonth.name();
    return flag == '^' ? name : name.charAt(0) + name.substring(1).toLowerCase(Locale.ROOT);
  }

  private String padded(int number, int width, String usual) {
    String pad =
        switch (flag) {
          case '-' -> "";
          case '_' -> " ";
          case '0' -> "0";
          default -> usual;
        };
    String digits = String.valueOf(number);
    return pad.repeat(Math.max(0, width - digits.length())) + digits;
  }
}
