package io.pontoon.common.resp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads complete RESP replies in place, by their offsets. */
@NullMarked
public final class ReplyScan {
  private ReplyScan() {}

  /** Whether the reply that begins at {@code at} is an error. */
  public static boolean isError(byte[] from, int at) {
    return from[at] == '-';
  }

  /** Whether the reply that begins at {@code at} is nil, in RESP2 or RESP3. */
  public static boolean isNil(byte[] from, int at) {
    byte type = from[at];
    return type == '_' || ((type == '*' || type == '$') && from[at + 1] == '-');
  }

  /** Whether the reply that begins at {@code at} is a bulk string, or RESP2's nil for one. */
  public static boolean isString(byte[] from, int at) {
    return from[at] == '$';
  }

  /** The number after the type byte at {@code at}. */
  public static long number(byte[] from, int at) {
    int i = at + 1;
    boolean negative = from[i] == '-';
    if (negative) {
      i++;
    }
    long value = 0;
    while (from[i] != '\r') {
      value = value * 10 + from[i++] - '0';
    }
    return negative ? -value : value;
  }

  /** The offset after the line that begins at {@code at}. */
  public static int afterLine(byte[] from, int at) {
    int i = at;
    while (from[i] != '\n') {
      i++;
    }
    return i + 1;
  }

  /** The offset after the reply, with all its elements, that begins at {@code at}. */
  public static int after(byte[] from, int at) {
    int next = afterLine(from, at);
    return switch (from[at]) {
      case '$', '=', '!' -> {
        long length = number(from, at);
        yield length < 0 ? next : next + (int) length + 2;
      }
      case '*', '~', '>', '%' -> {
        long elements = number(from, at) * (from[at] == '%' ? 2 : 1);
        for (long i = 0; i < elements; i++) {
          next = after(from, next);
        }
        yield next;
      }
      default -> next;
    };
  }

  /** Copies the content of the string, number or error at {@code at}; empty for nil. */
  public static byte[] content(byte[] from, int at) {
    if (isNil(from, at)) {
      return new byte[0];
    }
    int begin = isString(from, at) ? afterLine(from, at) : at + 1;
    return Arrays.copyOfRange(from, begin, after(from, at) - 2);
  }

  /** The {@link #content}, with one character for each byte. */
  public static String text(byte[] from, int at) {
    return new String(content(from, at), StandardCharsets.ISO_8859_1);
  }

  /**
   * The offsets of the elements of the array at {@code at}. For a map, those of its names and
   * values.
   */
  public static int[] elements(byte[] from, int at) {
    int[] offsets = new int[(int) Math.max(0, number(from, at)) * (from[at] == '%' ? 2 : 1)];
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = i == 0 ? afterLine(from, at) : after(from, offsets[i - 1]);
    }
    return offsets;
  }

  /** The strings of the array that begins at {@code at}. */
  public static List<ByteBuffer> strings(byte[] from, int at) {
    List<ByteBuffer> strings = new ArrayList<>();
    int next = afterLine(from, at);
    for (long left = number(from, at); left > 0; left--) {
      int content = afterLine(from, next);
      strings.add(ByteBuffer.wrap(from, content, (int) number(from, next)));
      next = after(from, next);
    }
    return strings;
  }
}
