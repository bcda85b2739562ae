package io.pontoon.node.replica.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The limits at which a group drops sessions. A replica that has dropped one refuses its next
 * batch, so a leader logs its node's limits and all replicas apply those.
 *
 * @param max the number of sessions above which the least recently used are dropped
 * @param expiryMillis the log time after which an unused session is dropped
 */
@NullMarked
public record SessionLimits(int max, long expiryMillis) {
  public byte[] encode() {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
        .putInt(max)
        .putLong(expiryMillis)
        .array();
  }

  public static SessionLimits read(ByteBuffer from) {
    return new SessionLimits(from.getInt(), from.getLong());
  }
}
