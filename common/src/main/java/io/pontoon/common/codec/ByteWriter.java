package io.pontoon.common.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An array of bytes that grows as it is written. Not thread-safe; used again after a clear. */
public final class ByteWriter {
  private static final int KEPT_MAX = 1 << 20;
  private static final int DOUBLED_MAX = 32 << 20;

  private final int first;
  private byte[] array;
  private int length;

  public ByteWriter(int initialCapacity) {
    first = initialCapacity;
    array = new byte[first];
  }

  /**
   * The bytes written are those before {@link #length}; the array is another one after the next
   * write.
   */
  public byte[] array() {
    return array;
  }

  public int length() {
    return length;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(array, length);
  }

  /** Begins anew, without the memory when that was much. */
  public void clear() {
    length = 0;
    if (array.length > KEPT_MAX) {
      array = new byte[first];
    }
  }

  /** By how many bytes the array has grown. */
  public int grownBytes() {
    return array.length - first;
  }

  /** Begins anew with an array of the initial size. */
  public void shrink() {
    length = 0;
    if (grownBytes() > 0) {
      array = new byte[first];
    }
  }

  public void putByte(int value) {
    int at = extend(1);
    array[at] = (byte) value;
  }

  public void putVarint(long value) {
    int at = extend(Varint.size(value));
    Varint.write(array, at, value);
  }

  /** Writes a number of bytes, and these. */
  public void putSized(byte[] from, int offset, int count) {
    putVarint(count);
    int at = extend(count);
    System.arraycopy(from, offset, array, at, count);
  }

  /** As {@link #putSized}, each character as one byte (ISO 8859-1). */
  public void putText(String text) {
    putSized(text.getBytes(StandardCharsets.ISO_8859_1), 0, text.length());
  }

  /** Writes eight bytes, the highest first. */
  public void putLong(long value) {
    int at = extend(Long.BYTES);
    ByteBuffer.wrap(array).putLong(at, value);
  }

  /** Drops what was written behind the first {@code shorter} bytes. */
  public void truncate(int shorter) {
    length = shorter;
  }

  /** Makes room for so many bytes that the caller puts into {@link #array}; returns where. */
  public int extend(int count) {
    int at = length;
    length = Math.addExact(at, count);
    if (length > array.length) {
      array = Arrays.copyOf(array, grownLength(array.length, length));
    }
    return at;
  }

  /**
   * The next length of an array that must hold {@code needed} bytes. A large one grows by less than
   * double, and a little beyond the need, so that a few more bytes do not copy it again.
   */
  public static int grownLength(int present, int needed) {
    long grown =
        needed < DOUBLED_MAX
            ? Math.max(needed, present * 2L)
            : Math.max(needed + (long) KEPT_MAX, present + present / 2L);
    return (int) Math.min(grown, Integer.MAX_VALUE - 16);
  }
}
