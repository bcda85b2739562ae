package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.syntax.Numerals;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.NullPointer;
import io.pontoon.common.lua.vm.Traceable;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Splits JSON into tokens, as leniently as cjson: any byte but zero may stand in a string, and
 * numbers are C's.
 */
final class JsonScanner extends Traceable {
  /** Named as cjson's errors name them. */
  enum Kind {
    OBJ_BEGIN,
    OBJ_END,
    ARR_BEGIN,
    ARR_END,
    COLON,
    COMMA,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL,
    END,
    ERROR,
    /** Not yet a token: the scanner is within a long string. */
    UNFINISHED
  }

  static final String ESCAPED = "\"\\/\b\f\n\r\t";
  static final String ESCAPE_LETTERS = "\"\\/bfnrt";
  private static final int BYTES_PER_PIECE = 4096;
  private static final int UNICODE_ESCAPE_LENGTH = 6;

  private final Meter meter;
  private final String text;
  private final boolean anyNumbers;
  private int at;
  private int start;

  /** The string that is being read, or null. */
  private TextBuffer string;

  /** Of the last token; for an error its reason. */
  Object value;

  JsonScanner(Meter meter, String text, boolean anyNumbers) {
    this.meter = meter;
    this.text = text;
    this.anyNumbers = anyNumbers;
  }

  /** Where the last token begins, counted from 1. */
  int column() {
    return start + 1;
  }

  Kind next() {
    int before = at;
    Kind kind = string == null ? token() : stringPiece();
    meter.chargeScan(at - before);
    return kind;
  }

  private Kind token() {
    char c = Ascii.at(text, at);
    while (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
      c = Ascii.at(text, ++at);
    }
    start = at;
    return switch (c) {
      case 0 -> Kind.END;
      case '{' -> word("{", Kind.OBJ_BEGIN, null);
      case '}' -> word("}", Kind.OBJ_END, null);
      case '[' -> word("[", Kind.ARR_BEGIN, null);
      case ']' -> word("]", Kind.ARR_END, null);
      case ':' -> word(":", Kind.COLON, null);
      case ',' -> word(",", Kind.COMMA, null);
      case 't' -> word("true", Kind.BOOLEAN, true);
      case 'f' -> word("false", Kind.BOOLEAN, false);
      case '"' -> {
        at++;
        string = new TextBuffer(meter);
        yield stringPiece();
      }
      default ->
          c == '-' || Ascii.isDigit(c) || anyNumbers && isBeyondJson()
              ? number()
              : word("null", Kind.NULL, NullPointer.VALUE);
    };
  }

  private Kind word(String word, Kind kind, Object meaning) {
    if (!text.startsWith(word, at)) {
      return error("invalid token");
    }
    at += word.length();
    value = meaning;
    return kind;
  }

  /** Whether a number begins here that C reads and JSON forbids. */
  private boolean isBeyondJson() {
    int first = Numerals.skipSign(text, at);
    return text.charAt(at) == '+'
        || Numerals.isHexadecimal(text, first)
        || Ascii.at(text, first) == '0' && Ascii.isDigit(Ascii.at(text, first + 1))
        || text.regionMatches(true, first, "inf", 0, 3)
        || text.regionMatches(true, first, "nan", 0, 3);
  }

  private Kind number() {
    int end = !anyNumbers && isBeyondJson() ? at : Numerals.end(text, at);
    if (end == at) {
      return error("invalid number");
    }
    meter.charge(end - at);
    value = Numerals.value(text, at, end);
    at = end;
    return Kind.NUMBER;
  }

  private Kind stringPiece() {
    int plain = at;
    for (int end = at + BYTES_PER_PIECE; at < end; ) {
      char c = Ascii.at(text, at);
      if (c == 0) {
        return error("unexpected end of string");
      }
      if (c == '"') {
        value = string.add(text, plain, at++).toString();
        string = null;
        return Kind.STRING;
      }
      if (c != '\\') {
        at++;
        continue;
      }
      string.add(text, plain, at);
      boolean unicode = Ascii.at(text, at + 1) == 'u';
      if (!(unicode ? unicodeEscape() : letterEscape())) {
        return error(unicode ? "invalid unicode escape code" : "invalid escape code");
      }
      plain = at;
    }
    string.add(text, plain, at);
    return Kind.UNFINISHED;
  }

  private boolean letterEscape() {
    int known = ESCAPE_LETTERS.indexOf(Ascii.at(text, at + 1));
    if (known >= 0) {
      string.add(ESCAPED.charAt(known));
      at += 2;
    }
    return known >= 0;
  }

  private boolean unicodeEscape() {
    int code = codeUnit(at);
    if (code < 0) {
      return false;
    }
    if (Character.isSurrogate((char) code)) {
      char low = (char) codeUnit(at + UNICODE_ESCAPE_LENGTH);
      if (!Character.isSurrogatePair((char) code, low)) {
        return false;
      }
      code = Character.toCodePoint((char) code, low);
    }
    at += Character.charCount(code) * UNICODE_ESCAPE_LENGTH;
    for (byte b : Character.toString(code).getBytes(StandardCharsets.UTF_8)) {
      string.add(b);
    }
    return true;
  }

  /** -1 when no escape with four hexadecimal digits stands there. */
  private int codeUnit(int from) {
    int end = from + UNICODE_ESCAPE_LENGTH;
    for (int i = from + 2; i < end; i++) {
      if (!HexFormat.isHexDigit(Ascii.at(text, i))) {
        return -1;
      }
    }
    return text.startsWith("\\u", from) ? HexFormat.fromHexDigits(text, from + 2, end) : -1;
  }

  private Kind error(String reason) {
    start = at;
    value = reason;
    return Kind.ERROR;
  }

  @Override
  protected void trace(Census census) {
    census.add(text);
    census.add(string);
  }
}
