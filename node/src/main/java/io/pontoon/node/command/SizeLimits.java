package io.pontoon.node.command;

import io.pontoon.common.command.wire.UploadHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * How large a group's commands, strings and replies may be, in bytes. A leader derives them from
 * its node's memory and puts them into the log, so that all replicas refuse the same commands.
 *
 * @param stringMax length of a string value
 * @param replyMax length of a reply of many elements, which grows on the heap
 * @param heapMax heap for one uploaded command, or for a reply of one long element
 * @param uploadsMax all uploads of the group together
 */
@NullMarked
public record SizeLimits(int stringMax, int replyMax, int heapMax, long uploadsMax) {
  /**
   * The limits of a group whose log has set none: the built-in {@link Limits} apply, and uploads
   * are disabled.
   */
  public static final SizeLimits NONE = new SizeLimits(0, 0, 0, 0);

  public static final int BYTES = 3 * Integer.BYTES + Long.BYTES;

  /** Redis's default {@code proto-max-bulk-len}. */
  private static final int STRING_MAX = 512 << 20;

  /**
   * The lowest limit on a string's length. Cluster version 5 allows strings of this length
   * regardless of memory.
   */
  static final int STRING_MIN = 64 << 20;

  /** The lowest limit on a reply, except on a small heap from cluster version 10. */
  private static final int REPLY_MIN = 66 << 20;

  /** A smaller heap cannot hold a reply of {@link #REPLY_MIN} while its buffer grows. */
  private static final long SMALL_HEAP = 256 << 20;

  private static final int REPLY_MAX = 1 << 30;

  /** The limits for a node with this heap and this {@code memory.max}, which is 0 for none. */
  public static SizeLimits of(long heap, long dataMax) {
    long half = dataMax == 0 ? Long.MAX_VALUE : dataMax / 2;
    return new SizeLimits(
        Math.clamp(half, STRING_MIN, STRING_MAX),
        Math.clamp(heap / 4, heap < SMALL_HEAP ? 1 : REPLY_MIN, REPLY_MAX),
        Math.clamp(heap / 5 * 2, 1, UploadHeader.COMMAND_MAX),
        half);
  }

  /** These limits for a group whose replicas may not yet derive {@link #transientMax}. */
  public SizeLimits beforeVersion10() {
    return isNone() || replyMax >= REPLY_MIN
        ? this
        : new SizeLimits(stringMax, REPLY_MIN, heapMax, uploadsMax);
  }

  /**
   * The heap that a command may use beside its reply, for example to sort. It exceeds the built-in
   * limit unless the heap is small, so entries with earlier limits replay as they did.
   */
  int transientMax() {
    return Math.max(replyMax / 2, replyMax + (replyMax - (64 << 20)) / 2);
  }

  public boolean isNone() {
    return stringMax == 0;
  }

  public byte[] encode() {
    ByteBuffer to = ByteBuffer.allocate(BYTES);
    return to.putInt(stringMax).putInt(replyMax).putInt(heapMax).putLong(uploadsMax).array();
  }

  public static SizeLimits read(ByteBuffer from) {
    return new SizeLimits(from.getInt(), from.getInt(), from.getInt(), from.getLong());
  }
}
