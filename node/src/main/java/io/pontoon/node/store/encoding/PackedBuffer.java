package io.pontoon.node.store.encoding;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Varint;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Strings one after another, as they lie in the values of collections: each with its length in
 * front, in one byte, or in four behind the byte 255.
 */
public final class PackedBuffer {
  public static final int LONG = 255;

  /**
   * In front of a string that expires: 255, its length with the highest bit set (4 bytes), and the
   * time (6).
   */
  public static final int EXPIRING_PREFIX = 1 + 4 + 6;

  private static final int EXPIRING = 1 << 31;
  private static final int KEPT = 64 << 10;

  private static final int FIRST_BYTES = 256;

  private final @Nullable ReusedBuffers owner;
  private byte[] bytes = new byte[FIRST_BYTES];
  private int length;

  /** A buffer for one use. */
  public PackedBuffer() {
    owner = null;
  }

  /** A buffer that lives as long as its keyspace. */
  public PackedBuffer(ReusedBuffers owner) {
    this.owner = owner;
    owner.add(this::shrink);
  }

  private void shrink() {
    length = 0;
    if (bytes.length > FIRST_BYTES) {
      replace(new byte[FIRST_BYTES]);
    }
  }

  private void replace(byte[] next) {
    bytes = owner == null ? next : owner.replace(bytes, next);
  }

  /** Empties it; what was long is left to the collector. */
  public void clear() {
    length = 0;
    if (bytes.length > KEPT) {
      shrink();
    }
  }

  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  /** How many bytes the length in front of a string takes. */
  public static int prefix(int length) {
    return length < LONG ? 1 : 5;
  }

  /** The length in front of a string; of one that expires, see {@link #plainLength}. */
  public static int lengthAt(byte[] packed, int at) {
    int length = packed[at] & 0xff;
    return length < LONG
        ? length
        : packed[at + 1] & 0xff
            | (packed[at + 2] & 0xff) << 8
            | (packed[at + 3] & 0xff) << 16
            | packed[at + 4] << 24;
  }

  /** Validates and skips a string that does not expire, and returns its length. */
  public static int skipString(ByteBuffer in) {
    int first = in.get() & 0xff;
    int length = first == LONG ? in.getInt() : first;
    require(length >= first && length <= in.remaining(), "a length is impossible");
    in.position(in.position() + length);
    return length;
  }

  /** The length of a string that expires, from the negative number in front of it. */
  public static int plainLength(int length) {
    return length & ~EXPIRING;
  }

  /** Where a string ends, whether it expires or not. */
  public static int end(byte[] packed, int at) {
    int length = lengthAt(packed, at);
    return length < 0 ? at + EXPIRING_PREFIX + plainLength(length) : at + prefix(length) + length;
  }

  /** The time that stands in front of a string that expires. */
  public static long time(long at) {
    return NativeMemory.getInt(at + 5) & 0xffffffffL | (long) NativeMemory.getShort(at + 9) << 32;
  }

  public static long time(byte[] packed, int at) {
    long time = 0;
    for (int i = 5; i >= 0; i--) {
      time = time << 8 | packed[at + 5 + i] & 0xff;
    }
    return time;
  }

  /** Adds a string that expires, with its length and that time, which is below 2<sup>48</sup>. */
  public void addExpiring(byte[] from, int offset, int count, long time) {
    addNumber(LONG, 1);
    addNumber(count | EXPIRING, 4);
    addNumber(time, 6);
    addRaw(from, offset, count);
  }

  /** Adds a string with its length. */
  public void add(byte[] from, int offset, int count) {
    reserve(5);
    if (count < LONG) {
      bytes[length++] = (byte) count;
    } else {
      bytes[length++] = (byte) LONG;
      addNumber(count, 4);
    }
    addRaw(from, offset, count);
  }

  /**
   * Adds a string's length behind it, for those who come from the end: a long one's 255 is last.
   */
  public void addLengthBehind(int count) {
    reserve(5);
    if (count >= LONG) {
      addNumber(count, 4);
    }
    bytes[length++] = (byte) Math.min(count, LONG);
  }

  /** Adds so many bytes of a number, the lowest first. */
  public void addNumber(long number, int count) {
    reserve(count);
    for (int i = 0; i < count; i++) {
      bytes[length++] = (byte) (number >>> 8 * i);
    }
  }

  /** Adds a number in as few bytes as it needs, see {@link Varint}. */
  void addVarint(long number) {
    reserve(Varint.BYTES_MAX);
    length = Varint.write(bytes, length, number);
  }

  /** Adds a score, see {@link Scores}. */
  public void addScore(double score) {
    reserve(Scores.BYTES_MAX);
    length += Scores.write(score, bytes, length);
  }

  /** Adds bytes as they are. */
  public void addRaw(byte[] from, int offset, int count) {
    reserve(count);
    System.arraycopy(from, offset, bytes, length, count);
    length += count;
  }

  private void reserve(int more) {
    int wanted = Math.addExact(length, more);
    if (wanted > bytes.length) {
      replace(Arrays.copyOf(bytes, ByteWriter.grownLength(bytes.length, wanted)));
    }
  }
}
