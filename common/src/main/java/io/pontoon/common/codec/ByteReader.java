package io.pontoon.common.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads what a {@link ByteWriter} has written, in place. All methods throw IllegalArgumentException
 * when that ends too early.
 */
public final class ByteReader {
  private final byte[] array;
  private final int end;
  private int at;

  public ByteReader(byte[] array, int from, int end) {
    this.array = array;
    this.at = from;
    this.end = end;
  }

  public boolean hasMore() {
    return at < end;
  }

  public int nextByte() {
    return array[skip(1)];
  }

  public long nextVarint() {
    long value = Varint.read(array, at, end);
    at += Varint.size(value);
    return value;
  }

  /** The length of the bytes that follow, all of which are there. */
  public int nextLength() {
    int length = Varint.readLength(array, at, end);
    at += Varint.size(length);
    return length;
  }

  /** A copy of what {@link ByteWriter#putSized} wrote. */
  public byte[] nextSized() {
    int from = skip(nextLength());
    return Arrays.copyOfRange(array, from, at);
  }

  /** What {@link ByteWriter#putText} wrote. */
  public String nextText() {
    int length = nextLength();
    return new String(array, skip(length), length, StandardCharsets.ISO_8859_1);
  }

  /** What {@link ByteWriter#putLong} wrote. */
  public long nextLong() {
    return ByteBuffer.wrap(array).getLong(skip(Long.BYTES));
  }

  /** Passes over so many bytes; returns where they begin in the array. */
  public int skip(int count) {
    if (count < 0 || count > end - at) {
      throw new IllegalArgumentException(
          "damaged: " + count + " bytes where " + (end - at) + " are left");
    }
    at += count;
    return at - count;
  }
}
