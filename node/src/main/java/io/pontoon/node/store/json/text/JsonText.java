package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the boundaries of values in canonical text. In stored text a reference can stand for a
 * large value: a control character for its kind, and its page number in five bytes whose high bits
 * are set. No byte of a reference can be mistaken for JSON syntax.
 */
@NullMarked
public final class JsonText {
  /** The deepest nesting of arrays and objects. */
  public static final int DEPTH_MAX = 128;

  public static final byte STRING_REFERENCE = 1;
  public static final byte ARRAY_REFERENCE = 3;
  public static final byte OBJECT_REFERENCE = 4;
  public static final int REFERENCE_LENGTH = 6;

  private JsonText() {}

  /** Refuses a change that would nest a value deeper than the limit. */
  public static void checkDepth(int depth) {
    if (depth > DEPTH_MAX) {
      throw new JsonException("ERR recursion limit exceeded (" + DEPTH_MAX + " levels)");
    }
  }

  /** The position after a value. A comma or a closing bracket must follow a number or literal. */
  public static int valueEnd(byte[] text, int from) {
    byte first = text[from];
    if (first == '"') {
      return JsonStrings.end(text, from);
    }
    int at = from + 1;
    if (first != '[' && first != '{') {
      while (text[at] != ',' && text[at] != ']' && text[at] != '}') {
        at++;
      }
      return at;
    }
    for (int open = 1; open > 0; ) {
      byte next = text[at];
      at = next == '"' ? JsonStrings.end(text, at) : at + 1;
      if (next == '[' || next == '{') {
        open++;
      } else if (next == ']' || next == '}') {
        open--;
      }
    }
    return at;
  }

  /** The position after the member whose name begins at {@code from}. */
  public static int memberEnd(byte[] text, int from) {
    return valueEnd(text, JsonStrings.end(text, from) + 1);
  }

  public static boolean isReference(byte first) {
    return first >= STRING_REFERENCE && first <= OBJECT_REFERENCE;
  }

  public static void writeReference(byte kind, int page, ByteWriter out) {
    out.putByte(kind);
    for (int i = 0; i < REFERENCE_LENGTH - 1; i++) {
      out.putByte(0x80 | (page >>> (7 * i)));
    }
  }

  /** The page number in the reference at {@code at}. */
  public static int page(byte[] text, int at) {
    int page = 0;
    for (int i = 0; i < REFERENCE_LENGTH - 1; i++) {
      page |= (text[at + 1 + i] & 0x7f) << (7 * i);
    }
    return page;
  }
}
