package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/**
 * Strings in canonical form: UTF-8 in which exactly the quote, the backslash and control characters
 * are escaped. Equal strings therefore have equal text.
 */
@NullMarked
public final class JsonStrings {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private static final String SHORT_ESCAPED = "\"\\\b\f\n\r\t";
  private static final String SHORT_ESCAPES = "\"\\bfnrt";

  private JsonStrings() {}

  /**
   * Tests the eight bytes of {@code word} together. Returns a mask whose lowest set bit is in the
   * first byte that is below {@code bound}; 0 if there is none.
   */
  private static long below(long word, int bound) {
    return (word - ONES * bound) & ~word & HIGH_BITS;
  }

  private static long quoteOrBackslash(long word) {
    return below(word ^ (ONES * '"'), 1) | below(word ^ (ONES * '\\'), 1);
  }

  /** The position after the valid string whose opening quote is at {@code from}. */
  public static int end(byte[] text, int from) {
    int at = from + 1;
    while (true) {
      if (at + Long.BYTES <= text.length) {
        long found = quoteOrBackslash((long) WORDS.get(text, at));
        at += Long.numberOfTrailingZeros(found) >>> 3;
        if (found == 0) {
          continue;
        }
      }
      if (text[at] == '"') {
        return at + 1;
      }
      at += text[at] == '\\' ? 2 : 1;
    }
  }

  /**
   * The position of the first byte that is a quote, a backslash, a control character or not ASCII;
   * {@code to} if there is none.
   */
  static int nextSpecial(byte[] text, int from, int to) {
    int at = from;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      long word = (long) WORDS.get(text, at);
      long found = quoteOrBackslash(word) | below(word, ' ') | (word & HIGH_BITS);
      if (found != 0) {
        return at + (Long.numberOfTrailingZeros(found) >>> 3);
      }
    }
    while (at < to && text[at] >= ' ' && text[at] != '"' && text[at] != '\\') {
      at++;
    }
    return at;
  }

  /**
   * The position of the first control character; {@code to} if there is none, as in all canonical
   * text.
   */
  public static int nextControl(byte[] text, int from, int to) {
    int at = from;
    while (at + Long.BYTES <= to && below((long) WORDS.get(text, at), ' ') == 0) {
      at += Long.BYTES;
    }
    while (at < to && (text[at] & 0xff) >= ' ') {
      at++;
    }
    return at;
  }

  /** The length of the valid multi-byte UTF-8 sequence at {@code at}; 0 if there is none. */
  static int sequenceLength(byte[] text, int at, int to) {
    int first = text[at] & 0xff;
    int length = first < 0xc2 || first > 0xf4 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (length == 0 || at + length > to) {
      return 0;
    }
    for (int i = 1; i < length; i++) {
      if ((text[at + i] & 0xc0) != 0x80) {
        return 0;
      }
    }
    // The second byte rules out overlong forms, surrogates and code points above U+10FFFF.
    int second = text[at + 1] & 0xff;
    int least = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
    int most = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
    return second >= least && second <= most ? length : 0;
  }

  public static boolean isUtf8(Slice text) {
    for (int at = text.from(), length; at < text.to(); at += length) {
      length = text.bytes()[at] >= 0 ? 1 : sequenceLength(text.bytes(), at, text.to());
      if (length == 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * The character that a backslash and this letter stand for; -1 if they are not a short escape.
   */
  static int unescaped(int letter) {
    int index = SHORT_ESCAPES.indexOf(letter);
    return index < 0 ? -1 : SHORT_ESCAPED.charAt(index);
  }

  /** Appends one byte of a string's content. */
  public static void escape(int value, ByteWriter out) {
    int index = SHORT_ESCAPED.indexOf(value);
    if (index >= 0) {
      out.putByte('\\');
      out.putByte(SHORT_ESCAPES.charAt(index));
    } else if (value < ' ') {
      Slice.of("\\u00").appendTo(out);
      out.putByte(Character.forDigit(value >>> 4, 16));
      out.putByte(Character.forDigit(value & 15, 16));
    } else {
      out.putByte(value);
    }
  }

  /** The text of a string with this content, including the quotes. */
  public static Slice quote(Slice content) {
    ByteWriter out = new ByteWriter(content.length() + 2);
    out.putByte('"');
    for (int at = content.from(); at < content.to(); ) {
      int special = nextSpecial(content.bytes(), at, content.to());
      Slice.append(content.bytes(), at, special, out);
      if (special < content.to()) {
        escape(content.bytes()[special] & 0xff, out);
      }
      at = special + 1;
    }
    out.putByte('"');
    return Slice.of(out);
  }

  /** The length of the escape or plain byte at {@code at}, which encodes one byte of content. */
  public static int unitLength(byte[] text, int at) {
    return text[at] != '\\' ? 1 : text[at + 1] == 'u' ? 6 : 2;
  }

  /**
   * The length in bytes of a string's content after unescaping, given the text between its quotes.
   */
  public static int contentLength(Slice escaped) {
    int length = 0;
    for (int at = escaped.from(); at < escaped.to(); at += unitLength(escaped.bytes(), at)) {
      length++;
    }
    return length;
  }

  /** Appends a string's unescaped content, given the text between its quotes. */
  public static void unescape(Slice escaped, ByteWriter out) {
    byte[] text = escaped.bytes();
    for (int at = escaped.from(); at < escaped.to(); at += unitLength(text, at)) {
      out.putByte(
          switch (unitLength(text, at)) {
            case 1 -> text[at];
            case 2 -> unescaped(text[at + 1]);
            default -> 16 * Character.digit(text[at + 4], 16) + Character.digit(text[at + 5], 16);
          });
    }
  }

  /** The content of a string, given its text with the quotes. */
  public static Slice unquote(Slice string) {
    ByteWriter out = new ByteWriter(string.length());
    unescape(string.inner(), out);
    return Slice.of(out);
  }
}
