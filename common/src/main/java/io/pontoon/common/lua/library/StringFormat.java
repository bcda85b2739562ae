package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.NumberText;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.Locale;

/** {@code string.format}, one conversion at a time. */
final class StringFormat extends Task {
  private static final String FLAGS = "-+ #0";
  private static final int NO_PRECISION = -1;

  /**
   * Lua copies a string of this length as it is; a shorter one goes through C, and ends at a zero
   * byte.
   */
  private static final int LONG_STRING = 100;

  private final Arguments args;
  private final String format;
  private final TextBuffer out = new TextBuffer(meter);
  private final Quoting quoting = new Quoting(meter, out, StringFormat::escape);
  private int at;
  private int argument = 1;
  private String flags;
  private int width;
  private int precision;

  StringFormat(Arguments given) {
    super(given.machine());
    args = given.copy();
    format = args.string(1);
  }

  @Override
  protected Object resume() {
    if (!quoting.advance()) {
      return PENDING;
    }
    int percent = format.indexOf('%', at);
    if (percent < 0) {
      return out.add(format, at, format.length()).toString();
    }
    out.add(format, at, percent);
    at = percent + 1;
    if (Ascii.at(format, at) == '%') {
      out.add('%');
    } else {
      argument++;
      args.check(argument <= args.count(), argument, "no value");
      readModifiers();
      convert(Ascii.at(format, at));
    }
    at++;
    return PENDING;
  }

  private void readModifiers() {
    int from = at;
    while (FLAGS.indexOf(Ascii.at(format, at)) >= 0) {
      if (++at - from > FLAGS.length()) {
        throw LuaError.ofLibrary("invalid format (repeated flags)");
      }
    }
    flags = format.substring(from, at);
    width = twoDigits();
    precision = NO_PRECISION;
    if (Ascii.at(format, at) == '.') {
      at++;
      precision = twoDigits();
    }
  }

  private int twoDigits() {
    int value = 0;
    for (int digits = 0; Ascii.isDigit(Ascii.at(format, at)); digits++) {
      if (digits == 2) {
        throw LuaError.ofLibrary("invalid format (width or precision too long)");
      }
      value = value * 10 + format.charAt(at++) - '0';
    }
    return value;
  }

  private boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  private void convert(char conversion) {
    switch (conversion) {
      case 'c' -> character(args.number(argument));
      case 'd', 'i' -> signed(args.whole(argument));
      case 'o', 'u', 'x', 'X' -> unsigned(Values.toUnsignedLong(args.number(argument)), conversion);
      case 'e', 'E', 'f', 'g', 'G' -> floating(args.number(argument), conversion);
      case 'q' -> quoting.begin(args.string(argument));
      case 's' -> string(args.string(argument));
      default ->
          throw LuaError.ofLibrary(
              "invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
    }
  }

  private void character(double number) {
    int code = number < 0x1p31 ? (int) number & 0xff : 0;
    if (code != 0) {
      field("", String.valueOf((char) code), false);
    } else if (!has('-')) {
      out.pad(' ', width - 1);
    }
  }

  private String sign(boolean negative) {
    return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
  }

  private void signed(long value) {
    field(sign(value < 0), digits(value < 0 ? -value : value, 10), precision == NO_PRECISION);
  }

  private void unsigned(long value, char conversion) {
    int radix = conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16;
    String digits = inCaseOf(conversion, digits(value, radix));
    String prefix = "";
    if (has('#') && radix == 16 && value != 0) {
      prefix = "0" + conversion;
    } else if (has('#') && radix == 8 && !digits.startsWith("0")) {
      prefix = "0";
    }
    field(prefix, digits, precision == NO_PRECISION);
  }

  private String digits(long magnitude, int radix) {
    String digits = magnitude == 0 && precision == 0 ? "" : Long.toUnsignedString(magnitude, radix);
    meter.charge(digits.length());
    return digits.length() >= precision ? digits : "0".repeat(precision - digits.length()) + digits;
  }

  private void floating(double number, char conversion) {
    String text =
        NumberText.magnitude(
            meter,
            number,
            Ascii.toLower(conversion),
            precision == NO_PRECISION ? 6 : precision,
            has('#'));
    field(sign(NumberText.isNegative(number)), inCaseOf(conversion, text), Double.isFinite(number));
  }

  private static String inCaseOf(char conversion, String text) {
    return Ascii.isUpper(conversion) ? text.toUpperCase(Locale.ROOT) : text;
  }

  private void string(String text) {
    if (precision == NO_PRECISION && text.length() >= LONG_STRING) {
      out.add(text);
      return;
    }
    int length = precision == NO_PRECISION ? text.length() : Math.min(precision, text.length());
    field("", Ascii.untilZero(text.substring(0, length)), false);
  }

  private void field(String prefix, String body, boolean mayPadWithZeros) {
    int padding = width - prefix.length() - body.length();
    if (has('-')) {
      out.add(prefix).add(body).pad(' ', padding);
    } else if (has('0') && mayPadWithZeros) {
      out.add(prefix).pad('0', padding).add(body);
    } else {
      out.pad(' ', padding).add(prefix).add(body);
    }
  }

  private static String escape(int c) {
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\n' -> "\\\n";
      case '\r' -> "\\r";
      case 0 -> "\\000";
      default -> null;
    };
  }

  @Override
  protected void traceState(Census census) {
    census.add(args);
    census.add(out);
  }
}
