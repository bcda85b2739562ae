package io.pontoon.node.command.array;

import io.pontoon.node.command.collection.Rejection;
import java.util.BitSet;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Translates a POSIX extended regular expression over bytes into RE2's syntax. It has the escapes
 * and error messages of TRE, the library that Redis uses. Every atom becomes an explicit set of
 * bytes, so RE2's own escapes and case folding play no part.
 */
@NullMarked
final class PosixRegex {
  static final int SIZE_MAX = 20_000;
  static final String INVALID = "ERR invalid regular expression: ";
  static final String TOO_LARGE =
      "ERR regular expression is too complex; use fewer repetitions or nested groups";

  /**
   * The maximum nesting depth. RE2/J compiles recursively, and no replica may overflow its stack.
   */
  private static final int DEPTH_MAX = 50;

  private static final int REPEATS_MAX = 255;
  private static final int BYTES = 256;
  private static final Pattern BOUNDS = Pattern.compile("(?!})([0-9]{0,9})(?:,([0-9]{0,9}))?}");
  private static final Pattern FLAGS = Pattern.compile("([irU]*)(?:-([inrU]*))?([:)])");
  private static final Pattern HEX =
      Pattern.compile("\\{(\\p{XDigit}{0,7})}|(?!\\{)(\\p{XDigit}{0,2})");

  /** For each POSIX character class, the first and last character of each of its ranges. */
  private static final Map<String, String> CLASSES =
      Map.ofEntries(
          Map.entry("alnum", "09AZaz"),
          Map.entry("alpha", "AZaz"),
          Map.entry("blank", "\t\t  "),
          Map.entry("cntrl", "\0\37\177\177"),
          Map.entry("digit", "09"),
          Map.entry("graph", "!~"),
          Map.entry("lower", "az"),
          Map.entry("print", " ~"),
          Map.entry("punct", "!/:@[`{~"),
          Map.entry("space", "\t\r  "),
          Map.entry("upper", "AZ"),
          Map.entry("xdigit", "09AFaf"));

  /** An expression for RE2, and its size when all repetitions are written out. */
  record Translation(String text, long size) {}

  private final String pattern;
  private boolean ignoresCase;
  private boolean isQuoted;
  private int at;
  private int groups;
  private int highestReference = -1;

  PosixRegex(String pattern, boolean ignoresCase) {
    this.pattern = pattern;
    this.ignoresCase = ignoresCase;
  }

  Translation translate() {
    Translation whole = alternatives(0);
    require(highestReference <= groups, "Invalid back reference");
    Rejection.unless(
        highestReference < 0, "ERR regular expression backreferences are not supported");
    return whole;
  }

  /**
   * Translates alternatives. Each branch is a capturing group, which keeps RE2/J from factoring
   * branches recursively.
   */
  private Translation alternatives(int depth) {
    Rejection.unless(depth <= DEPTH_MAX, TOO_LARGE);
    StringBuilder text = new StringBuilder("(?:(");
    long size = 1;
    while (at < pattern.length() && (isQuoted || depth == 0 || !isAt(")"))) {
      if (take(isQuoted ? "\\E" : "\\Q")) {
        isQuoted = !isQuoted;
      } else if (!isQuoted && take("|")) {
        text.append(")|(");
        size++;
      } else {
        Translation piece = isQuoted ? literal(pattern.charAt(at++)) : repeated(atom(depth), depth);
        text.append(piece.text);
        size += piece.size;
      }
    }
    Rejection.unless(size <= SIZE_MAX, TOO_LARGE);
    return new Translation(text + "))", size);
  }

  private Translation repeated(Translation atom, int depth) {
    if (!isAt("*+?{")) {
      return atom;
    }
    String operator = String.valueOf(pattern.charAt(at++));
    long times = 1;
    if (operator.equals("{")) {
      require(at < pattern.length(), "Missing '}'");
      Matcher bounds = take(BOUNDS, "Invalid contents of {}");
      int least = Integer.parseInt("0" + bounds.group(1));
      boolean isOpen = "".equals(bounds.group(2));
      times = isOpen || bounds.group(2) == null ? least : Integer.parseInt(bounds.group(2));
      require(least <= times, "Invalid contents of {}");
      require(times <= REPEATS_MAX, "Maximum repetition in {} larger than " + REPEATS_MAX);
      operator = "{" + least + "," + (isOpen ? "" : Long.toString(times)) + "}";
    }
    // A lazy repetition matches the same values as a greedy one.
    require(take("?") || !isAt("*+"), "Invalid use of repetition operators");
    long size = 1 + atom.size * Math.max(1, times);
    Rejection.unless(size <= SIZE_MAX && depth <= DEPTH_MAX, TOO_LARGE);
    return repeated(
        new Translation("(?:" + atom.text + ")" + operator, size), depth + DEPTH_MAX / 4);
  }

  private Translation atom(int depth) {
    if (isAt("*+?{")) {
      return new Translation("", 1);
    }
    char first = pattern.charAt(at++);
    return switch (first) {
      case '(' -> group(depth + 1);
      case '[' -> brackets();
      case '\\' -> escape();
      case '.' -> anyOf("", true);
      case '^', '$' -> new Translation(String.valueOf(first), 1);
      default -> literal(first);
    };
  }

  private Translation group(int depth) {
    boolean outer = ignoresCase;
    if (take("?")) {
      Matcher flags = take(FLAGS, "Invalid regexp");
      ignoresCase |= flags.group(1).contains("i");
      ignoresCase &= flags.group(2) == null || !flags.group(2).contains("i");
      if (flags.group(3).equals(")")) {
        return new Translation("", 1);
      }
    } else {
      groups++;
    }
    Translation inner = alternatives(depth);
    require(take(")"), "Missing ')'");
    ignoresCase = outer;
    return inner;
  }

  private Translation escape() {
    require(at < pattern.length(), "Trailing backslash");
    char letter = pattern.charAt(at++);
    if (letter >= '0' && letter <= '9') {
      highestReference = Math.max(highestReference, letter - '0');
    }
    return switch (letter) {
      case 'b', '<', '>' -> new Translation("\\b", 1);
      case 'B' -> new Translation("\\B", 1);
      case 'd', 'D' -> anyOf(named("digit"), letter == 'D');
      case 's', 'S' -> anyOf(named("space"), letter == 'S');
      case 'w', 'W' -> anyOf(named("alnum") + "__", letter == 'W');
      case 'a', 'e', 'f', 'n', 'r', 't' ->
          literal("\7\33\f\n\r\t".charAt("aefnrt".indexOf(letter)));
      case 'x' -> {
        Matcher hex = take(HEX, "Missing '}'");
        int code = Integer.parseInt("0" + hex.group(hex.group(1) == null ? 2 : 1), 16);
        yield literal((char) Math.min(code, BYTES));
      }
      default -> literal(letter);
    };
  }

  private Translation brackets() {
    boolean negated = take("^");
    StringBuilder ranges = new StringBuilder();
    do {
      require(at < pattern.length(), "Missing ']'");
      require(!take("[.") && !take("[="), "Unknown collating element");
      if (take("[:")) {
        int end = Math.max(at, pattern.indexOf(":]", at));
        ranges.append(named(pattern.substring(at, end)));
        at = end + 2;
      } else {
        char low = pattern.charAt(at++);
        boolean isRange = at + 1 < pattern.length() && pattern.charAt(at + 1) != ']' && take("-");
        char high = isRange ? pattern.charAt(at++) : low;
        require(low <= high, "Invalid character range");
        ranges.append(low).append(high);
      }
    } while (!take("]"));
    return anyOf(ranges.toString(), negated);
  }

  private static String named(String name) {
    String ranges = CLASSES.getOrDefault(name, "");
    require(!ranges.isEmpty(), "Unknown character class name");
    return ranges;
  }

  private Translation literal(char letter) {
    return anyOf("" + letter + letter, false);
  }

  private Translation anyOf(String ranges, boolean negated) {
    BitSet bytes = new BitSet();
    for (int i = 0; i < ranges.length(); i += 2) {
      bytes.set(ranges.charAt(i), ranges.charAt(i + 1) + 1);
    }
    for (char upper = 'A'; ignoresCase && upper <= 'Z'; upper++) {
      if (bytes.get(upper) || bytes.get(Character.toLowerCase(upper))) {
        bytes.set(upper);
        bytes.set(Character.toLowerCase(upper));
      }
    }
    if (negated) {
      bytes.flip(0, BYTES);
    }
    bytes.set(BYTES); // not a byte; RE2 has no empty class
    StringBuilder text = new StringBuilder("[");
    for (int low = bytes.nextSetBit(0); low >= 0; low = bytes.nextSetBit(bytes.nextClearBit(low))) {
      text.append("\\x{").append(Integer.toHexString(low)).append("}-\\x{");
      text.append(Integer.toHexString(bytes.nextClearBit(low) - 1)).append('}');
    }
    return new Translation(text + "]", 1);
  }

  private boolean isAt(String characters) {
    return at < pattern.length() && characters.indexOf(pattern.charAt(at)) >= 0;
  }

  private boolean take(String text) {
    boolean found = pattern.startsWith(text, at);
    at += found ? text.length() : 0;
    return found;
  }

  private Matcher take(Pattern expected, String error) {
    Matcher found = expected.matcher(pattern).region(at, pattern.length());
    require(found.lookingAt(), error);
    at = found.end();
    return found;
  }

  private static void require(boolean holds, String error) {
    if (!holds) {
      throw new Rejection(INVALID + error);
    }
  }
}
