package io.pontoon.router.cluster.reply;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Parses RESP replies of nodes. */
public final class ReplyScan {
  private ReplyScan() {}

  /** Whether the reply that begins at {@code at} is an error; {@link Failure} classifies it. */
  public static boolean isError(byte[] from, int at) {
    return from[at] == '-';
  }

  /** Whether the reply that begins at {@code at} is nil, in RESP2 or RESP3. */
  public static boolean isNil(byte[] from, int at) {
    byte type = from[at];
    return type == '_' || (type == '*' || type == '$') && from[at + 1] == '-';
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
    switch (from[at]) {
      case '$', '=', '!' -> {
        long length = number(from, at);
        return length < 0 ? next : next + (int) length + 2;
      }
      case '*', '~', '>', '%' -> {
        long elements = number(from, at) * (from[at] == '%' ? 2 : 1);
        for (long i = 0; i < elements; i++) {
          next = after(from, next);
        }
        return next;
      }
      default -> {
        return next;
      }
    }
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
