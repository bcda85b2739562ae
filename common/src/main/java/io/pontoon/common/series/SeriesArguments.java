package io.pontoon.common.series;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The arguments of a time series command. As in Redis, a keyword may appear anywhere after the
 * keys, and unknown words are ignored. Methods throw a {@link SeriesException} for an invalid word.
 *
 * @param keys the number of keys that the arguments begin with
 */
@NullMarked
public record SeriesArguments(CommandSpec spec, Args args, int keys) {
  private static final long NO_NUMBER = Long.MIN_VALUE;

  /** A number with up to this many digits, and its power of ten, are exact as doubles. */
  private static final int EXACT_DIGITS = 15;

  private static final Pattern SAMPLE =
      Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][-+]?\\d++)?");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
  private static final Pattern INFINITE = Pattern.compile("(?i)[-+]?inf(inity)?");

  public int count() {
    return args.count();
  }

  public String text(int at) {
    return args.text(at);
  }

  public boolean is(int at, String word) {
    return at >= 0 && at < count() && args.is(at, word);
  }

  /** The first position of a keyword, or -1. */
  public int find(String keyword) {
    return find(keyword, keys);
  }

  int find(String keyword, int from) {
    for (int at = from; at < count(); at++) {
      if (args.is(at, keyword)) {
        return at;
      }
    }
    return -1;
  }

  /** Like {@link #find}, for a keyword that must not be the last word. */
  int findWithValue(String keyword) {
    int at = find(keyword);
    if (at >= 0 && at + 1 == count()) {
      throw wrongArity();
    }
    return at;
  }

  public SeriesException wrongArity() {
    return new SeriesException(CommandErrors.wrongArity(spec));
  }

  /** The integer after a keyword. */
  long option(String keyword, long absent) {
    int at = find(keyword);
    return at < 0 ? absent : integer(at + 1, "Couldn't parse " + keyword);
  }

  /** Parses an integer in canonical form; negative if the word is missing or is not one. */
  public long number(int at) {
    if (at >= count() || args.length(at) == 0) {
      return NO_NUMBER;
    }
    byte[] bytes = args.array();
    int end = args.offset(at) + args.length(at);
    int first = args.offset(at) + (bytes[args.offset(at)] == '-' ? 1 : 0);
    if (first == end || end - first > 19 || (bytes[first] == '0' && args.length(at) > 1)) {
      return NO_NUMBER;
    }
    long number = 0;
    for (int i = first; i < end; i++) {
      number = 10 * number + bytes[i] - '0';
      if (bytes[i] < '0' || bytes[i] > '9' || number < 0) {
        return NO_NUMBER;
      }
    }
    return first > args.offset(at) ? -number : number;
  }

  public long integer(int at, String error) {
    return atLeast(NO_NUMBER + 1, at, error);
  }

  public long time(int at, String error) {
    return atLeast(0, at, error);
  }

  private long atLeast(long least, int at, String error) {
    long number = number(at);
    if (number < least) {
      throw SeriesException.of(error);
    }
    return number;
  }

  /** A decimal number or an infinity. */
  public double decimal(int at, String error) {
    String text = at < count() ? text(at) : "";
    if (INFINITE.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return finite(text, DECIMAL, error);
  }

  /** A sample's value: a number as JSON writes it, or NaN. */
  public double value(int at) {
    double value = shortValue(args.array(), args.offset(at), args.offset(at) + args.length(at));
    return !Double.isNaN(value) || is(at, "NAN") || is(at, "-NAN") || is(at, "+NAN")
        ? value
        : finite(text(at), SAMPLE, "invalid value");
  }

  private static double finite(String text, Pattern syntax, String error) {
    double value = syntax.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    if (!Double.isFinite(value)) {
      throw SeriesException.of(error);
    }
    return value;
  }

  /** A fast path for values with few digits and no exponent; returns NaN for any other. */
  private static double shortValue(byte[] bytes, int from, int end) {
    int first = from < end && bytes[from] == '-' ? from + 1 : from;
    if (first == end
        || end - first > EXACT_DIGITS
        || (bytes[first] == '0' && first + 1 < end && bytes[first + 1] != '.')) {
      return Double.NaN;
    }
    double digits = 0;
    double divisor = 0;
    for (int i = first; i < end; i++) {
      if (bytes[i] >= '0' && bytes[i] <= '9') {
        digits = 10 * digits + (bytes[i] - '0');
        divisor *= 10;
      } else if (bytes[i] == '.' && divisor == 0 && i > first && i + 1 < end) {
        divisor = 1;
      } else {
        return Double.NaN;
      }
    }
    return (first > from ? -digits : digits) / Math.max(1, divisor);
  }
}
