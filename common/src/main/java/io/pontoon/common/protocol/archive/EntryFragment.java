package io.pontoon.common.protocol.archive;

import io.pontoon.common.codec.ByteWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A log entry or a part of its payload, in a reply and in an archive. An internal Raft entry has an
 * empty payload. The encoding is durable, and big-endian:
 *
 * <pre>group 4 | index 8 | term 8 | total 4 | offset 4 | length 4 | bytes</pre>
 *
 * @param total the length of the whole payload
 */
@NullMarked
public record EntryFragment(
    int group, long index, long term, int total, int offset, ByteBuffer bytes) {
  public static final int HEADER = 32;

  /** The longest payload. No record of the WAL is longer. */
  private static final int TOTAL_MAX = 128 << 20;

  /** A fragment with up to {@code most} bytes of an entry's payload, from {@code offset} on. */
  public static EntryFragment of(
      int group, long index, long term, byte[] payload, int offset, int most) {
    ByteBuffer part = ByteBuffer.wrap(payload, offset, Math.min(most, payload.length - offset));
    return new EntryFragment(group, index, term, payload.length, offset, part.slice());
  }

  /** The offset at which the next fragment of this entry begins. */
  public int end() {
    return offset + bytes.remaining();
  }

  public void write(ByteWriter to) {
    int size = HEADER + bytes.remaining();
    int at = to.extend(size);
    ByteBuffer.wrap(to.array(), at, size)
        .putInt(group)
        .putLong(index)
        .putLong(term)
        .putInt(total)
        .putInt(offset)
        .putInt(bytes.remaining())
        .put(bytes.duplicate());
  }

  /**
   * Reads the next fragment, which shares its bytes with {@code from}.
   *
   * @throws IllegalArgumentException if the bytes are not a fragment
   */
  public static EntryFragment read(ByteBuffer from) {
    if (from.remaining() < HEADER) {
      throw new IllegalArgumentException("a log entry's header is cut short");
    }
    int group = from.getInt();
    long index = from.getLong();
    long term = from.getLong();
    int total = from.getInt();
    int offset = from.getInt();
    int length = from.getInt();
    if (total > TOTAL_MAX
        || offset < 0
        || length < 0
        || length > from.remaining()
        || (long) offset + length > total) {
      throw new IllegalArgumentException(
          "entry " + index + " of group " + group + " has a wrong length");
    }
    ByteBuffer bytes = from.slice(from.position(), length);
    from.position(from.position() + length);
    return new EntryFragment(group, index, term, total, offset, bytes);
  }
}
