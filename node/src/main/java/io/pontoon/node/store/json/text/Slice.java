package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A range of an array, which must not be modified while the slice is in use. */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Slices are compared with isSameAs.
public record Slice(byte[] bytes, int from, int to) {
  public static final Slice EMPTY = of(new byte[0]);

  public static Slice of(byte[] bytes) {
    return new Slice(bytes, 0, bytes.length);
  }

  public static Slice of(ByteWriter written) {
    return new Slice(written.array(), 0, written.length());
  }

  public static Slice of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return to - from;
  }

  public byte first() {
    return bytes[from];
  }

  /** This slice without its first and last byte, which are quotes or brackets. */
  public Slice inner() {
    return new Slice(bytes, from + 1, to - 1);
  }

  public boolean isSameAs(Slice other) {
    return Arrays.equals(bytes, from, to, other.bytes, other.from, other.to);
  }

  /** A view that compares by content, for keys of maps. */
  public ByteBuffer asKey() {
    return ByteBuffer.wrap(bytes, from, length());
  }

  public byte[] copy() {
    return Arrays.copyOfRange(bytes, from, to);
  }

  public void appendTo(ByteWriter out) {
    append(bytes, from, to, out);
  }

  public static void append(byte[] bytes, int from, int to, ByteWriter out) {
    int at = out.extend(to - from);
    System.arraycopy(bytes, from, out.array(), at, to - from);
  }

  @Override
  public String toString() {
    return new String(bytes, from, length(), StandardCharsets.UTF_8);
  }
}
