package io.pontoon.common.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.ibm.icu.lang.UCharacter;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Conversions of byte strings, in which each character represents one byte. */
@NullMarked
public final class ByteStrings {
  private static final MathContext TWELVE_DIGITS = new MathContext(12, RoundingMode.HALF_EVEN);

  private ByteStrings() {}

  public static String of(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** Reads the bytes as UTF-8. */
  public static String decode(String text) {
    return isAscii(text) ? text : new String(bytes(text), UTF_8);
  }

  /** The UTF-8 bytes of a Java string. */
  public static String encode(String unicode) {
    return isAscii(unicode) ? unicode : of(unicode.getBytes(UTF_8));
  }

  public static void write(String text, ByteWriter out) {
    out.putSized(bytes(text), 0, text.length());
  }

  public static String read(ByteReader in) {
    return of(in.nextSized());
  }

  /** Lower case by Unicode's rules; in bytes that are not UTF-8, only ASCII letters change. */
  public static String lowerCase(String text) {
    if (isAscii(text)) {
      return text.toLowerCase(Locale.ROOT);
    }
    String unicode = decode(text);
    if (encode(unicode).equals(text)) {
      // A final sigma is folded too, so that a prefix has the same form as the whole word.
      return encode(unicode.toLowerCase(Locale.ROOT).replace('ς', 'σ'));
    }
    byte[] bytes = bytes(text);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
        bytes[i] = (byte) (bytes[i] + ('a' - 'A'));
      }
    }
    return of(bytes);
  }

  /** Unicode's case folding, by which SORTABLE texts are ordered: "Maße" equals "MASSE". */
  public static String folded(String text) {
    boolean isUnicode = !isAscii(text) && encode(decode(text)).equals(text);
    return isUnicode ? encode(UCharacter.foldCase(decode(text), true)) : lowerCase(text);
  }

  /** Parses a decimal number or an infinity; returns NaN for anything else. */
  public static double number(String text) {
    int length = text.length();
    if (length == 0) {
      return Double.NaN;
    }
    int start = text.charAt(0) == '-' || text.charAt(0) == '+' ? 1 : 0;
    boolean digitsOnly = length > start;
    for (int i = start; i < length; i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        digitsOnly = false;
        if (".eE+-".indexOf(c) < 0) {
          return infinity(text, start);
        }
      }
    }
    try {
      return digitsOnly && length < 16 ? (double) Long.parseLong(text) : Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  /** Prints a number with twelve significant digits, as C's {@code %.12g} does. */
  public static String shortNumber(double value) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
    }
    if (value == Math.rint(value) && Math.abs(value) < 1e12) {
      return Long.toString((long) value);
    }
    BigDecimal rounded = new BigDecimal(value).round(TWELVE_DIGITS).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    if (exponent >= -4 && exponent < 12) {
      return rounded.toPlainString();
    }
    return rounded.movePointLeft(exponent).stripTrailingZeros().toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  private static double infinity(String text, int start) {
    String word = text.substring(start);
    if (!word.equalsIgnoreCase("inf") && !word.equalsIgnoreCase("infinity")) {
      return Double.NaN;
    }
    return text.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }
}
