package io.pontoon.node.replica.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * When a group forgets a session. A replica that has forgotten one refuses its next batch, so a
 * leader logs its node's limits and all replicas apply those.
 *
 * @param max the number of sessions above which the longest unused are forgotten
 * @param expiryMillis the log time after which an unused session is forgotten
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
