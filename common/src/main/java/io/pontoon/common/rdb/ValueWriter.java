package io.pontoon.common.rdb;

import io.pontoon.common.codec.ByteWriter;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * Writes one value in the forms that every Redis since 4.0 reads (a hash with fields that expire:
 * since 7.4), and makes it what RESTORE takes: behind the value the version of its format (2 bytes)
 * and a checksum (8).
 *
 * <p>Not thread-safe; one instance can write many values, one after another.
 */
public final class ValueWriter {
  /** Redis 7.0's, which takes no later one; 7.2 takes both. */
  public static final int VERSION = 10;

  /** Version and checksum. */
  public static final int FOOTER = 10;

  private static final int COUNT_BYTES = 9;

  private byte[] bytes;
  private int length;

  /** Where the number of elements stands, which comes last: there is room for its longest form. */
  private int countAt;

  private final RdbTarget target;
  private final Set<TargetSpecific> targetSpecific;

  public ValueWriter(int capacity) {
    this(capacity, RdbTarget.DEFAULT);
  }

  public ValueWriter(int capacity, RdbTarget target) {
    this(capacity, target, EnumSet.noneOf(TargetSpecific.class));
  }

  ValueWriter(int capacity, RdbTarget target, Set<TargetSpecific> targetSpecific) {
    this.bytes = new byte[capacity];
    this.target = target;
    this.targetSpecific = targetSpecific;
  }

  public RdbTarget target() {
    return target;
  }

  /** Whether any value so far has had content that not all servers load. */
  public boolean isTargetSpecific() {
    return !targetSpecific.isEmpty();
  }

  /** Records that the value holds something whose encoding depends on the target. */
  public void note(TargetSpecific content) {
    targetSpecific.add(content);
  }

  /**
   * Begins a hash that has fields with an expiry. Each field is written between {@link #expireAt}
   * and {@link #endField}, and loses its expiry if the target has none.
   */
  public void beginExpiringHash() {
    note(TargetSpecific.FIELD_EXPIRY);
    if (!target.hasFieldExpiry()) {
      begin(ValueForm.HASH);
    } else {
      begin(target.isValkey() ? ValueForm.VALKEY_HASH_EXPIRING : ValueForm.HASH_EXPIRING);
    }
  }

  /** Begins a value whose elements are counted at the end, or a string. */
  public void begin(int form) {
    length = 0;
    reserve(1 + 8 + COUNT_BYTES);
    bytes[length++] = (byte) form;
    if (form == ValueForm.HASH_EXPIRING) {
      putLittleEndian(0); // the time from which those of the fields count
    }
    countAt = length;
    if (form != ValueForm.STRING && form != ValueForm.MODULE_2) {
      length += COUNT_BYTES;
    }
  }

  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  /**
   * All that was written so far has been taken from {@link #array}, so that a long value needs
   * little memory. Only behind {@link #count}, and between two strings.
   */
  public void taken() {
    length = 0;
  }

  /** Writes the number of elements of a collection. */
  public void count(long elements) {
    bytes[countAt] = (byte) 0x81;
    for (int i = 0; i < 8; i++) {
      bytes[countAt + 1 + i] = (byte) (elements >>> 56 - 8 * i);
    }
  }

  /** Writes version and checksum. */
  public void end() {
    end(bytes[0], 0);
  }

  /** The same for a value of this form whose first bytes, with this checksum, have been taken. */
  public void end(byte form, long checksum) {
    reserve(FOOTER);
    int version =
        switch (form) {
          case ValueForm.HASH_EXPIRING -> RdbVersion.REDIS_7_4;
          case ValueForm.STREAM_LISTPACKS_3 -> RdbVersion.REDIS_7_2;
          case ValueForm.STREAM_LISTPACKS_5, ValueForm.ARRAY -> RdbVersion.REDIS_8_8;
          case ValueForm.VALKEY_HASH_EXPIRING -> RdbVersion.VALKEY_9;
          default -> VERSION;
        };
    bytes[length++] = (byte) version;
    bytes[length++] = 0;
    putLittleEndian(Crc64.update(checksum, bytes, 0, length));
  }

  /** The format version in the footer of a payload. */
  public static int version(byte[] from, int offset, int count) {
    return (int) Crc64.littleEndian(from, offset + count - FOOTER, 2);
  }

  /** Whether RESTORE rejects a payload of this version at cluster version 5. */
  public static boolean isExtended(int version) {
    return version > RdbVersion.REDIS_7_4;
  }

  /** Whether version and checksum behind a value are right. */
  public static boolean isSound(byte[] from, int offset, int count) {
    int at = offset + count - FOOTER;
    return count >= FOOTER
        && RdbVersion.isKnown(version(from, offset, count))
        && Crc64.littleEndian(from, at + 2, 8) == Crc64.update(0, from, offset, count - 8);
  }

  /** Writes a string; one that is a whole number in fewer bytes, as Redis does. */
  public void string(byte[] from, int offset, int count) {
    int at = space(count);
    System.arraycopy(from, offset, bytes, at, count);
    shorten(at, count);
  }

  /**
   * Makes room for a string of so many bytes, which the caller fills at the place returned in
   * {@link #array}.
   */
  public int space(int count) {
    reserve(5 + (long) count);
    if (count < 1 << 6) {
      bytes[length++] = (byte) count;
    } else if (count < 1 << 14) {
      bytes[length++] = (byte) (0x40 | count >>> 8);
      bytes[length++] = (byte) count;
    } else {
      bytes[length++] = (byte) 0x80;
      for (int i = 0; i < 4; i++) {
        bytes[length++] = (byte) (count >>> 24 - 8 * i);
      }
    }
    length += count;
    return length - count;
  }

  /** Of the string that was written last: if it is a whole number of 32 bits it becomes one. */
  public void shorten(int at, int count) {
    if (count == 0 || count > 11 || at + count != length) {
      return;
    }
    long number = number(at, count);
    if (number != (int) number) {
      return;
    }
    int width = (byte) number == number ? 1 : (short) number == number ? 2 : 4;
    length = at - 1;
    bytes[length++] = (byte) (0xc0 | width >>> 1);
    for (int i = 0; i < width; i++) {
      bytes[length++] = (byte) (number >>> 8 * i);
    }
  }

  /** The number with exactly these digits, or one that is too large. */
  private long number(int from, int count) {
    boolean negative = bytes[from] == '-';
    int at = negative ? from + 1 : from;
    int end = from + count;
    if (at == end || bytes[at] == '0' && count > 1) {
      return Long.MAX_VALUE;
    }
    long number = 0;
    for (; at < end; at++) {
      if (bytes[at] < '0' || bytes[at] > '9') {
        return Long.MAX_VALUE;
      }
      number = 10 * number + bytes[at] - '0';
    }
    return negative ? -number : number;
  }

  /** Writes when the field that follows expires, ms since 1970; -1: never. */
  public void expireAt(long time) {
    if (target.hasFieldExpiry() && !target.isValkey()) {
      number(time + 1);
    }
  }

  /** Ends the field that {@link #expireAt} began; Valkey expects the time here. */
  public void endField(long time) {
    if (target.hasFieldExpiry() && target.isValkey()) {
      littleEndian(time);
    }
  }

  public void score(double score) {
    littleEndian(Double.doubleToLongBits(score));
  }

  void raw(byte[] from, int offset, int count) {
    reserve(count + 1L + FOOTER); // so that the end of a long value does not double the array
    System.arraycopy(from, offset, bytes, length, count);
    length += count;
  }

  /** Writes eight bytes, the lowest first. */
  void littleEndian(long number) {
    reserve(8);
    putLittleEndian(number);
  }

  /** Writes a number of 64 bits as lengths are written. */
  void number(long number) {
    reserve(9);
    if (number >= 0 && number < 1 << 6) {
      bytes[length++] = (byte) number;
      return;
    }
    bytes[length++] = (byte) 0x81;
    putLittleEndian(Long.reverseBytes(number));
  }

  private void putLittleEndian(long number) {
    for (int i = 0; i < 8; i++) {
      bytes[length++] = (byte) (number >>> 8 * i);
    }
  }

  private void reserve(long more) {
    long wanted = length + more;
    if (wanted > bytes.length) {
      bytes = Arrays.copyOf(bytes, ByteWriter.grownLength(bytes.length, Math.toIntExact(wanted)));
    }
  }
}
