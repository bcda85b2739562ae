package io.pontoon.node.store.json.path;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.Slice;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the tokens of a path. Strings and numbers are returned as canonical JSON. */
@NullMarked
final class PathScanner {
  /**
   * The symbols that an unquoted name may contain, besides letters, digits and non-ASCII
   * characters.
   */
  private static final String NAME_SYMBOLS = "_-$#%/:^~@+;`";

  private final Slice path;
  private final JsonBudget budget;
  private final boolean followsRedis8;
  private int at;

  PathScanner(Slice path, JsonBudget budget, boolean followsRedis8) {
    this.followsRedis8 = followsRedis8;
    this.path = path;
    this.budget = budget;
    this.at = path.from();
  }

  /** The next byte, or -1 at the end. */
  int peek() {
    return at < path.to() ? path.bytes()[at] & 0xff : -1;
  }

  /** Consumes a token if it is next. */
  boolean take(String token) {
    for (int i = 0; i < token.length(); i++) {
      if (at + i == path.to() || path.bytes()[at + i] != token.charAt(i)) {
        return false;
      }
    }
    at += token.length();
    return true;
  }

  PathScanner skipSpace() {
    while (peek() == ' ' || peek() == '\t' || peek() == '\n' || peek() == '\r') {
      at++;
    }
    return this;
  }

  void expect(String token) {
    if (!skipSpace().take(token)) {
      throw error("expected '" + token + "'");
    }
  }

  private Slice takeWhile(IntPredicate belongs) {
    int from = at;
    while (peek() >= 0 && belongs.test(peek())) {
      at++;
    }
    return new Slice(path.bytes(), from, at);
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isOfName(int c) {
    return c >= 0x80 || Character.isLetterOrDigit(c) || NAME_SYMBOLS.indexOf(c) >= 0;
  }

  boolean isAtName() {
    return peek() >= 0 && isOfName(peek());
  }

  /** A name without quotes. */
  Slice name() {
    Slice name = takeWhile(PathScanner::isOfName);
    if (name.length() == 0) {
      throw error("expected a name");
    }
    byte[] quoted = new byte[name.length() + 2];
    System.arraycopy(name.bytes(), name.from(), quoted, 1, name.length());
    quoted[0] = '"';
    quoted[quoted.length - 1] = '"';
    return canonical(Slice.of(quoted), "invalid UTF-8");
  }

  boolean isAtString() {
    return peek() == '"' || peek() == '\'';
  }

  /**
   * A string in either kind of quotes. An escape that JSON lacks is kept as it is, so that regular
   * expressions can use {@code \d} and {@code \.}.
   */
  Slice string() {
    int quote = path.bytes()[at++];
    ByteWriter json = new ByteWriter(16);
    json.putByte('"');
    for (int next = peek(); next != quote; next = peek()) {
      if (next < 0) {
        throw error("expected a closing quote");
      }
      at++;
      if (next == '\\' && take("'")) {
        json.putByte('\'');
      } else if (next == '\\' && "\"\\/bfnrtu".indexOf(peek()) >= 0) {
        json.putByte('\\');
        json.putByte(path.bytes()[at++]);
      } else {
        JsonStrings.escape(next, json);
      }
    }
    json.putByte('"');
    Slice string = canonical(Slice.of(json), "invalid escape or UTF-8");
    at++;
    return string;
  }

  /** A number, true, false or null. */
  Slice scalar() {
    int from = at;
    Slice word =
        takeWhile(
            c -> (c < 0x80 && Character.isLetterOrDigit(c)) || c == '-' || c == '+' || c == '.');
    at = from;
    Slice scalar = canonical(word, "expected a value or a path");
    at = word.to();
    return scalar;
  }

  /**
   * Reads an integer; null if none is next. Its magnitude is capped at a value far above any
   * array's size.
   */
  @Nullable Long integer() {
    boolean isNegative = skipSpace().take("-");
    Slice digits = takeWhile(PathScanner::isDigit);
    if (digits.length() == 0) {
      if (isNegative) {
        throw error("expected a digit");
      }
      return null;
    }
    long value = 0;
    for (int i = digits.from(); i < digits.to(); i++) {
      value = Math.min(10 * value + digits.bytes()[i] - '0', Integer.MAX_VALUE - 1);
    }
    return isNegative ? -value : value;
  }

  private Slice canonical(Slice json, String mistake) {
    budget.step(1);
    try {
      return JsonParser.parse(json, Integer.MAX_VALUE, 0, budget).text();
    } catch (JsonException invalid) {
      throw error(mistake);
    }
  }

  JsonException error(String mistake) {
    int offset = at - path.from();
    return JsonException.invalidPath(
        followsRedis8
            ? "ERR Error occurred at position " + (offset + 1) + ", " + mistake
            : "ERR JSON Path error at position " + (offset + 1) + ": " + mistake);
  }

  JsonException expectedOneOf(String choices) {
    return error((followsRedis8 ? "expected one of the following: " : "expected ") + choices);
  }
}
