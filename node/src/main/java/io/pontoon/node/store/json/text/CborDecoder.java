package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.math.BigInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Translates the CBOR (RFC 8949) in which Redis 8.8 dumps documents to JSON text, which still has
 * to be parsed. Arrays of numbers may be typed arrays (RFC 8746). Redis writes only definite
 * lengths.
 */
@NullMarked
public final class CborDecoder {
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;

  /**
   * If the low five bits of a CBOR item's first byte are at least this value, the item's argument
   * follows in 1, 2, 4 or 8 bytes.
   */
  private static final int ONE_BYTE = 24;

  private static final int EIGHT_BYTES = 27;

  // The tag of a typed array has the bits 010fsell: float, signed, little-endian, and the width.
  private static final int FIRST_TYPED = 64;
  private static final int LAST_TYPED = 86;
  private static final int FLOAT = 16;
  private static final int SIGNED = 8;
  private static final int LITTLE_ENDIAN = 4;

  /** Redis's private tag for little-endian bfloat16 numbers. */
  private static final int BFLOAT16 = 0x10000;

  private final byte[] in;
  private final int lengthMax;
  private final ByteWriter out;
  private int at;

  private CborDecoder(byte[] in, int lengthMax) {
    this.in = in;
    this.lengthMax = lengthMax;
    this.out = new ByteWriter(in.length + 16);
  }

  /**
   * Translates exactly one value.
   *
   * @throws JsonException if the input is damaged, or the text would exceed {@code lengthMax}
   */
  public static Slice toText(byte[] cbor, int lengthMax) {
    CborDecoder decoder = new CborDecoder(cbor, lengthMax);
    decoder.value(0);
    decoder.check(decoder.at == cbor.length);
    return Slice.of(decoder.out);
  }

  private void check(boolean isValid) {
    if (!isValid) {
      throw new JsonException("ERR invalid CBOR at byte " + at);
    }
  }

  private int nextMajorType() {
    check(at < in.length);
    return (in[at] & 0xff) >>> 5;
  }

  /**
   * Reads the head of a CBOR item, and returns its argument, which is a value, a length or a tag.
   */
  private long argument() {
    int info = in[at++] & 31;
    check(info <= EIGHT_BYTES);
    return info < ONE_BYTE ? info : bits(1 << (info - ONE_BYTE), false);
  }

  /**
   * Reads a length. Every item takes at least a byte, so it cannot exceed the rest of the input.
   */
  private int length() {
    long length = argument();
    check(length >= 0 && length <= in.length - at);
    return (int) length;
  }

  private long bits(int width, boolean isLittleEndian) {
    check(width <= in.length - at);
    long bits = 0;
    for (int i = 0; i < width; i++) {
      bits = (bits << 8) | (in[at + (isLittleEndian ? width - 1 - i : i)] & 0xff);
    }
    at += width;
    return bits;
  }

  private void write(Slice text) {
    if (text.length() > lengthMax - out.length()) {
      throw JsonParser.tooLong(lengthMax);
    }
    text.appendTo(out);
  }

  private void write(String text) {
    write(Slice.of(text));
  }

  private void value(int depth) {
    switch (nextMajorType()) {
      case UNSIGNED -> write(Long.toUnsignedString(argument()));
      case NEGATIVE -> write(new BigInteger(Long.toUnsignedString(argument())).not().toString());
      case TEXT -> string();
      case ARRAY -> container(false, depth + 1);
      case MAP -> container(true, depth + 1);
      case TAG -> typedArray(argument());
      case BYTES -> check(false);
      default -> simple();
    }
  }

  /**
   * Translates a string in pieces, because escapes can make the text six times as long as the
   * content.
   */
  private void string() {
    check(nextMajorType() == TEXT);
    int length = length();
    out.putByte('"');
    for (int end = at + length; at < end; ) {
      int count = Math.min(end - at, 1 << 16);
      write(JsonStrings.quote(new Slice(in, at, at + count)).inner());
      at += count;
    }
    out.putByte('"');
  }

  private void container(boolean isObject, int depth) {
    check(depth <= JsonText.DEPTH_MAX);
    int count = length();
    write(isObject ? "{" : "[");
    for (int i = 0; i < count; i++) {
      if (i > 0) {
        out.putByte(',');
      }
      if (isObject) {
        string();
        out.putByte(':');
      }
      value(depth);
    }
    write(isObject ? "}" : "]");
  }

  private void simple() {
    int info = in[at] & 31;
    long argument = argument();
    switch (info) {
      case 20 -> write("false");
      case 21 -> write("true");
      case 22 -> write("null");
      default -> {
        check(info > ONE_BYTE);
        write(floatText(argument, 1 << (info - ONE_BYTE)));
      }
    }
  }

  /** Formats a float. JSON has no infinity or NaN, so Redis loads those as null. */
  private static String floatText(long bits, int width) {
    double number =
        switch (width) {
          case Short.BYTES -> Float.float16ToFloat((short) bits);
          case Float.BYTES -> Float.intBitsToFloat((int) bits);
          default -> Double.longBitsToDouble(bits);
        };
    return Double.isFinite(number) ? JsonNumbers.text(number) : "null";
  }

  private void typedArray(long tag) {
    check(tag == BFLOAT16 || (tag >= FIRST_TYPED && tag <= LAST_TYPED));
    int width = tag == BFLOAT16 ? 2 : ((tag & FLOAT) != 0 ? 2 : 1) << (int) (tag & 3);
    check(width <= Long.BYTES && nextMajorType() == BYTES);
    int length = length();
    check(length % width == 0);
    write("[");
    for (int i = 0; i < length / width; i++) {
      if (i > 0) {
        out.putByte(',');
      }
      write(elementText(tag, bits(width, tag == BFLOAT16 || (tag & LITTLE_ENDIAN) != 0), width));
    }
    write("]");
  }

  private static String elementText(long tag, long bits, int width) {
    if (tag == BFLOAT16) {
      return floatText(bits << Short.SIZE, Float.BYTES);
    } else if ((tag & FLOAT) != 0) {
      return floatText(bits, width);
    }
    int unused = Long.SIZE - Byte.SIZE * width;
    return (tag & SIGNED) != 0
        ? Long.toString((bits << unused) >> unused)
        : Long.toUnsignedString(bits);
  }
}
