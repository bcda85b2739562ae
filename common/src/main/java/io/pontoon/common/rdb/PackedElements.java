package io.pontoon.common.rdb;

import java.util.Arrays;

/**
 * The elements of a small collection in one string: a ziplist, as Redis wrote them before 7.0, or a
 * listpack. Both know of each element how long the one before is, or it itself; all of that is
 * checked.
 */
final class PackedElements {
  private static final int END = 0xff;
  private static final int UNKNOWN = 0xffff;

  private final byte[] bytes;
  private final boolean isListpack;
  private final int count;
  private final int last;
  private int at;
  private int seen;
  private int before;
  private int lastAt;
  private boolean acceptsShortest;

  private PackedElements(byte[] bytes, boolean isListpack) {
    this.bytes = bytes;
    this.isListpack = isListpack;
    int head = isListpack ? 6 : 10;
    check(bytes.length > head && number(0, 4) == bytes.length);
    check((bytes[bytes.length - 1] & 0xff) == END);
    this.count = (int) number(head - 2, 2);
    this.last = isListpack ? 0 : (int) number(4, 4);
    this.at = head;
    this.lastAt = head;
  }

  static PackedElements ziplist(byte[] bytes) {
    return new PackedElements(bytes, false);
  }

  /** Reads the next string of {@code in} as a listpack. */
  static PackedElements listpack(RdbInput in) {
    PackedElements elements = new PackedElements(in.readString(), true);
    elements.acceptsShortest = !in.isRestricted();
    return elements;
  }

  /** The next element; null at the end. */
  byte[] next() {
    if (at == bytes.length - 1) {
      check(count == UNKNOWN || count == seen);
      check(isListpack || last == lastAt);
      return null;
    }
    lastAt = at;
    byte[] element = isListpack ? nextOfListpack() : nextOfZiplist();
    before = at - lastAt;
    seen++;
    check(at < bytes.length);
    return element;
  }

  /** The next element, which must be there. */
  byte[] more() {
    byte[] element = next();
    check(element != null);
    return element;
  }

  private byte[] nextOfListpack() {
    int first = take(1);
    byte[] element;
    if (first < 0x80) {
      element = RdbInput.digits(first);
    } else if (first < 0xc0) {
      element = string(first & 0x3f);
    } else if (first < 0xe0) {
      int number = (first & 0x1f) << 8 | take(1);
      element = RdbInput.digits(number < 1 << 12 ? number : number - (1 << 13));
    } else if (first < 0xf0) {
      element = string((first & 0x0f) << 8 | take(1));
    } else {
      element =
          switch (first) {
            case 0xf0 -> string(signed(4));
            case 0xf1 -> RdbInput.digits(signed(2));
            case 0xf2 -> RdbInput.digits(signed(3));
            case 0xf3 -> RdbInput.digits(signed(4));
            case 0xf4 -> RdbInput.digits(signed(8));
            default -> throw damaged();
          };
    }
    takeLengthBehind(at - lastAt);
    return element;
  }

  /** How many bytes tell the length of an element behind it. */
  static int lengthBehind(int length) {
    return length <= 127
        ? 1
        : length < 16383 ? 2 : length < 2097151 ? 3 : length < 268435455 ? 4 : 5;
  }

  /** Whether Redis 8.8 and Valkey 9.1 use one byte less than {@link #lengthBehind} for it. */
  static boolean isBoundary(int length) {
    return length == 16383 || length == 2097151 || length == 268435455;
  }

  /** Seven bits in each byte, the lowest last; all but the first byte are marked. */
  private void takeLengthBehind(int length) {
    int size = lengthBehind(length);
    if (acceptsShortest && isBoundary(length) && bytes[at] != 0) { // the longer form begins with 0
      size--;
    }
    for (int i = size - 1; i >= 0; i--) {
      int marked = i == size - 1 ? 0 : 0x80;
      check(take(1) == (length >>> 7 * i & 0x7f | marked));
    }
  }

  private byte[] nextOfZiplist() {
    int lengthBefore = take(1);
    if (lengthBefore == 0xfe) {
      lengthBefore = (int) signed(4);
    }
    check(lengthBefore == before);
    int first = take(1);
    return switch (first >>> 6) {
      case 0 -> string(first);
      case 1 -> string((first & 0x3f) << 8 | take(1));
      case 2 -> {
        check(first == 0x80);
        yield string((long) take(1) << 24 | take(1) << 16 | take(1) << 8 | take(1));
      }
      default ->
          switch (first) {
            case 0xc0 -> RdbInput.digits(signed(2));
            case 0xd0 -> RdbInput.digits(signed(4));
            case 0xe0 -> RdbInput.digits(signed(8));
            case 0xf0 -> RdbInput.digits(signed(3));
            case 0xfe -> RdbInput.digits(signed(1));
            default -> {
              check(first > 0xf0 && first < 0xfe);
              yield RdbInput.digits((first & 0x0f) - 1);
            }
          };
    };
  }

  private int take(int count) {
    check(at + count < bytes.length);
    at += count;
    return bytes[at - 1] & 0xff;
  }

  private long signed(int count) {
    take(count);
    int unused = 64 - 8 * count;
    return number(at - count, count) << unused >> unused;
  }

  private byte[] string(long length) {
    check(length >= 0 && length < bytes.length - at);
    at += (int) length;
    return Arrays.copyOfRange(bytes, at - (int) length, at);
  }

  private long number(int from, int size) {
    return Crc64.littleEndian(bytes, from, size);
  }

  private static void check(boolean sound) {
    if (!sound) {
      throw damaged();
    }
  }

  private static RdbException damaged() {
    return new RdbException("a ziplist or listpack is damaged");
  }
}
