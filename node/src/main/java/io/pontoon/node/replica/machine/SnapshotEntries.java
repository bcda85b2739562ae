package io.pontoon.node.replica.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The log entries at the end of a {@link SnapshotFromLog}, as blocks. The format is durable.
 *
 * <pre>
 *   5 | index 8 | length of the entire payload 4 | the next bytes of the payload
 * </pre>
 */
@NullMarked
public final class SnapshotEntries {
  private static final int HEADER = 1 + Long.BYTES + Integer.BYTES;
  private static final int PIECE_BYTES = 1 << 20;

  private long index;

  /**
   * The payload of the entry that is being loaded, while only some of its blocks have been read.
   */
  private @Nullable ByteBuffer partial;

  /** The blocks of one {@code COMMANDS} entry. */
  public static List<byte[]> blocks(long index, byte[] payload) {
    List<byte[]> blocks = new ArrayList<>();
    for (int at = 0; at < payload.length; at += PIECE_BYTES) {
      int length = Math.min(PIECE_BYTES, payload.length - at);
      blocks.add(
          ByteBuffer.allocate(HEADER + length)
              .put(KeyspaceSnapshot.ENTRY)
              .putLong(index)
              .putInt(payload.length)
              .put(payload, at, length)
              .array());
    }
    return blocks;
  }

  /** Takes a block. Returns the payload of the entry at {@link #index} once it is complete. */
  @SuppressWarnings("ByteBufferBackingArray") // The buffer was allocated for the payload alone.
  byte @Nullable [] take(byte[] block) {
    ByteBuffer from = ByteBuffer.wrap(block, 1, block.length - 1);
    index = from.getLong();
    int length = from.getInt();
    ByteBuffer payload = partial == null ? ByteBuffer.allocate(length) : partial;
    payload.put(from);
    partial = payload.hasRemaining() ? payload : null;
    return partial == null ? payload.array() : null;
  }

  long index() {
    return index;
  }

  boolean isPartial() {
    return partial != null;
  }
}
