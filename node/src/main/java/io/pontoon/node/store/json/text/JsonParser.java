package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.memory.KeyHash;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Validates JSON (RFC 8259) and makes it canonical. Input that is canonical already is not copied.
 * No library is used, because replicas of different builds must accept exactly the same bytes, and
 * because no tokens or characters are needed. Errors use the wording of Redis's parser.
 */
@NullMarked
public final class JsonParser {
  /** Every integer of this many digits fits a long. */
  private static final int INTEGER_DIGITS = 18;

  /** Every decimal of this many digits is the shortest text of its double. */
  private static final int DOUBLE_DIGITS = 15;

  private static final int UNSIGNED_LONG_CHARACTERS = 20;

  /** Spare room for the longest number or escape, which are appended without a capacity check. */
  private static final int SPARE_BYTES = 32;

  /**
   * A value as canonical text.
   *
   * @param depth how many arrays and objects are nested in it
   */
  public record Parsed(Slice text, int depth) {}

  private final byte[] in;
  private final int start;
  private final int end;
  private final int lengthMax;
  private final long seed;
  private final JsonBudget budget;
  private final MemberNames names;
  private int at;
  private int depth;
  private int deepest;

  /**
   * The canonical text so far; null while the input has needed no change. The result is this
   * output, followed by the input from {@link #copied} on.
   */
  private @Nullable ByteWriter out;

  private int copied;

  /** The bytes of heap that have been charged to the budget for the output buffer. */
  private int held;

  private JsonParser(Slice input, int lengthMax, long seed, JsonBudget budget) {
    this.in = input.bytes();
    this.start = input.from();
    this.end = input.to();
    this.at = start;
    this.copied = start;
    this.lengthMax = lengthMax;
    this.seed = seed;
    this.budget = budget;
    this.names = new MemberNames(budget);
  }

  /**
   * Parses exactly one value.
   *
   * @param lengthMax the longest result
   * @param seed keeps clients from choosing names whose hashes collide; it does not affect the
   *     result
   * @throws JsonException naming the position of the first mistake, or the exceeded limit
   */
  public static Parsed parse(Slice input, int lengthMax, long seed, JsonBudget budget) {
    JsonParser parser = new JsonParser(input, lengthMax, seed, budget);
    parser.value();
    if (parser.peek() >= 0) {
      throw parser.error("trailing characters");
    }
    parser.names.close();
    Slice text = parser.out == null ? input : Slice.of(parser.copyUpTo(parser.end));
    if (text.length() > lengthMax) {
      throw tooLong(lengthMax);
    }
    return new Parsed(text, parser.deepest);
  }

  public static JsonException tooLong(long lengthMax) {
    return JsonException.tooLarge(
        "ERR JSON document exceeds maximum allowed size ("
            + lengthMax
            + " bytes), which the nodes' heap (-Xmx) and memory.max set");
  }

  private ByteWriter copyUpTo(int position) {
    if (out == null) {
      hold(end - start + SPARE_BYTES);
      out = new ByteWriter(held);
    }
    long length = (long) out.length() + position - copied;
    if (length > lengthMax) {
      throw tooLong(lengthMax);
    }
    if (length + SPARE_BYTES > held) {
      hold(ByteWriter.grownLength(held, (int) Math.min(length + SPARE_BYTES, Integer.MAX_VALUE)));
    }
    Slice.append(in, copied, position, out);
    copied = position;
    return out;
  }

  private void hold(int bytes) {
    budget.hold(bytes - held);
    held = bytes;
  }

  /**
   * Leaves the input from {@code from} to the current position out of the result. Returns the
   * output, to which the caller appends the replacement.
   */
  private ByteWriter replaceFrom(int from) {
    ByteWriter output = copyUpTo(from);
    copied = at;
    return output;
  }

  private int outputPosition() {
    return (out == null ? 0 : out.length()) + at - copied;
  }

  /** The next byte that is not white space, or -1 at the end. */
  private int peek() {
    return at < end && in[at] > ' ' ? in[at] : skipSpace();
  }

  private int skipSpace() {
    int from = at;
    while (at < end && (in[at] == ' ' || in[at] == '\n' || in[at] == '\r' || in[at] == '\t')) {
      at++;
    }
    if (at > from) {
      replaceFrom(from);
    }
    return at < end ? in[at] & 0xff : -1;
  }

  private void value() {
    switch (peek()) {
      case '"' -> string();
      case '{' -> object();
      case '[' -> array();
      case 't' -> literal("true");
      case 'f' -> literal("false");
      case 'n' -> literal("null");
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw unexpected("expected value", "a value");
    }
  }

  private void literal(String word) {
    for (int i = 0; i < word.length(); i++, at++) {
      if (at == end || in[at] != word.charAt(i)) {
        throw unexpected("expected ident", "a value");
      }
    }
  }

  private void open() {
    if (++depth > JsonText.DEPTH_MAX) {
      throw error("recursion limit exceeded (" + JsonText.DEPTH_MAX + " levels)");
    }
    deepest = Math.max(deepest, depth);
    at++;
  }

  /** Consumes the comma before another item, or stops at the closing bracket. */
  private boolean hasNext(char close, String container) {
    int next = peek();
    if (next == ',') {
      at++;
      if (peek() == close) {
        throw error("trailing comma");
      }
    } else if (next != close) {
      throw unexpected("expected `,` or `" + close + "`", container);
    }
    return next == ',';
  }

  private void array() {
    open();
    if (peek() < 0) {
      throw unexpected("", "a list");
    }
    for (boolean more = peek() != ']'; more; more = hasNext(']', "a list")) {
      value();
    }
    at++;
    depth--;
  }

  private void object() {
    int position = outputPosition();
    int mark = names.mark();
    open();
    for (boolean more = peek() != '}'; more; more = hasNext('}', "an object")) {
      name();
      if (peek() != ':') {
        throw unexpected("expected `:`", "an object");
      }
      at++;
      value();
    }
    at++;
    depth--;
    if (names.mayHaveDuplicates(mark)) {
      names.removeDuplicates(mark, copyUpTo(at), position);
    }
    names.release(mark);
  }

  private void name() {
    if (peek() != '"') {
      throw unexpected("key must be a string", "an object");
    }
    int from = at;
    int position = outputPosition();
    string();
    if (copied <= from) {
      names.add((int) KeyHash.of(in, from, at - from, seed), position);
    } else {
      ByteWriter output = copyUpTo(at);
      int length = output.length() - position;
      names.add((int) KeyHash.of(output.array(), position, length, seed), position);
    }
  }

  private void string() {
    at = JsonStrings.nextSpecial(in, at + 1, end);
    while (at == end || in[at] != '"') {
      if (at < end && in[at] == '\\') {
        escape();
      } else if (at < end && in[at] < 0) {
        int length = JsonStrings.sequenceLength(in, at, end);
        if (length == 0) {
          throw error("invalid UTF-8");
        }
        at += length;
      } else {
        throw unexpected(
            "control character (\\u0000-\\u001F) found while parsing a string", "a string");
      }
      at = JsonStrings.nextSpecial(in, at, end);
    }
    at++;
  }

  private void escape() {
    int from = at++;
    int letter = at < end ? in[at] : -1;
    if (letter != 'u' && letter != '/' && JsonStrings.unescaped(letter) < 0) {
      throw unexpected("invalid escape", "a string");
    }
    at++;
    if (letter == 'u' || letter == '/') {
      int point = letter == 'u' ? codePoint() : '/';
      ByteWriter output = replaceFrom(from);
      for (byte each : Character.toString(point).getBytes(StandardCharsets.UTF_8)) {
        JsonStrings.escape(each & 0xff, output);
      }
    }
  }

  private int codePoint() {
    char high = hexDigits();
    if (!Character.isSurrogate(high)) {
      return high;
    }
    if (Character.isHighSurrogate(high) && at + 1 < end && in[at] == '\\' && in[at + 1] == 'u') {
      at += 2;
      char low = hexDigits();
      if (Character.isLowSurrogate(low)) {
        return Character.toCodePoint(high, low);
      }
    }
    throw error("lone surrogate in hex escape");
  }

  private char hexDigits() {
    int value = 0;
    for (int i = 0; i < 4; i++, at++) {
      int digit = at < end && in[at] > 0 ? Character.digit(in[at], 16) : -1;
      if (digit < 0) {
        throw unexpected("invalid escape", "a string");
      }
      value = 16 * value + digit;
    }
    return (char) value;
  }

  private void number() {
    int from = at;
    int first = in[at] == '-' ? ++at : at;
    digits();
    if (in[first] == '0' && at > first + 1) {
      at = first + 1;
      throw error("invalid number");
    }
    int point = at;
    if (at < end && in[at] == '.') {
      at++;
      digits();
    }
    if (at < end && (in[at] == 'e' || in[at] == 'E')) {
      at += at + 1 < end && (in[at + 1] == '+' || in[at + 1] == '-') ? 2 : 1;
      digits();
      rewriteDouble(from);
    } else if (at == point ? !isInteger(from, first) : !isShortDecimal(first, point)) {
      rewriteDouble(from);
    }
  }

  private void digits() {
    int from = at;
    while (at < end && in[at] >= '0' && in[at] <= '9') {
      at++;
    }
    if (at == from) {
      throw unexpected("invalid number", "a value");
    }
  }

  /**
   * Whether a number is kept as an integer. As in Redis, -0 and integers beyond 64 bits are
   * doubles.
   */
  private boolean isInteger(int from, int firstDigit) {
    if (at - firstDigit <= INTEGER_DIGITS) {
      return from == firstDigit || in[firstDigit] != '0';
    }
    return at - from <= UNSIGNED_LONG_CHARACTERS
        && JsonNumbers.fits(new BigInteger(new Slice(in, from, at).toString()));
  }

  /** Whether a decimal without an exponent is certain to be canonical. */
  private boolean isShortDecimal(int firstDigit, int point) {
    int significant = firstDigit;
    while (significant < at - 1 && (in[significant] == '0' || significant == point)) {
      significant++;
    }
    return (in[at - 1] != '0' || at == point + 2)
        && significant - point - 1 <= JsonNumbers.PLAIN_ZEROS_MAX
        && at - significant - (significant < point ? 1 : 0) <= DOUBLE_DIGITS;
  }

  private void rewriteDouble(int from) {
    Slice given = new Slice(in, from, at);
    double number = JsonNumbers.toDouble(given);
    if (Double.isInfinite(number)) {
      at--;
      throw error("number out of range");
    }
    Slice canonical = Slice.of(JsonNumbers.text(number));
    if (!canonical.isSameAs(given)) {
      canonical.appendTo(replaceFrom(from));
    }
  }

  private JsonException unexpected(String mistake, String unfinished) {
    return error(at < end ? mistake : "EOF while parsing " + unfinished);
  }

  private JsonException error(String mistake) {
    int line = 1;
    int lineStart = start;
    for (int i = start; i < at; i++) {
      if (in[i] == '\n') {
        line++;
        lineStart = i + 1;
      }
    }
    int column = Math.min(at + 1, end) - lineStart;
    return new JsonException("ERR " + mistake + " at line " + line + " column " + column);
  }
}
