package io.pontoon.common.command;

import io.pontoon.common.ring.Database;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The key that holds the definitions of a cluster's search indexes, so that they are replicated,
 * moved, locked and backed up as data is. No client can name it, and it is never evicted.
 *
 * <p>Its value is a revision (8 bytes), the length of the settings (4 bytes), the settings, and the
 * indexes. Records of later changes may follow. A missing key has revision 0.
 */
@NullMarked
public final class SearchKey {
  /** The length of the header that precedes the settings in the key's value. */
  public static final int HEADER = Long.BYTES + Integer.BYTES;

  /**
   * The offset, in a change record, of the revision after the change. The revision before the
   * change precedes it.
   */
  public static final int RECORD_REVISION = 2 * Long.BYTES + 1;

  private static final byte[] NAME = name();

  private SearchKey() {}

  /**
   * The key's name. It contains no space, so it cannot collide with the key of a client session.
   */
  public static byte[] name() {
    return Database.named(Database.SESSIONS, "search".getBytes(StandardCharsets.US_ASCII));
  }

  public static boolean is(byte[] key, int offset, int length) {
    return Arrays.equals(NAME, 0, NAME.length, key, offset, offset + length);
  }

  /** The revision of the key's value. {@code value} may be only the value's first bytes. */
  public static long revision(byte[] value) {
    return value.length < Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /**
   * The offset of the index definitions in the key's value; the value's length if it has none or is
   * damaged.
   */
  public static int indexesAt(byte[] value) {
    int settings = value.length < HEADER ? -1 : ByteBuffer.wrap(value).getInt(Long.BYTES);
    return settings < 0 || settings > value.length - HEADER ? value.length : HEADER + settings;
  }

  /**
   * Whether a change record starts from the value's current revision, so that it can be appended.
   */
  public static boolean continues(byte[] record, byte[] value) {
    return value.length >= HEADER
        && record.length >= RECORD_REVISION + Long.BYTES
        && ByteBuffer.wrap(record).getLong(RECORD_REVISION - Long.BYTES) == revision(value);
  }

  /** Returns the value with a change record appended, for which {@link #continues} must be true. */
  public static byte[] appended(byte[] value, byte[] record) {
    byte[] next = Arrays.copyOf(value, value.length + record.length);
    System.arraycopy(record, 0, next, value.length, record.length);
    System.arraycopy(record, RECORD_REVISION, next, 0, Long.BYTES);
    return next;
  }

  /** The value after a flush of database 0, which drops the indexes and keeps the settings. */
  public static byte[] flushed(byte[] value) {
    if (indexesAt(value) == value.length) {
      return value;
    }
    byte[] next = Arrays.copyOf(value, indexesAt(value));
    ByteBuffer.wrap(next).putLong(revision(value) + 1);
    return next;
  }
}
