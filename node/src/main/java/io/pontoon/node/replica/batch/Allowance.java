package io.pontoon.node.replica.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The share of its leader's node-wide budgets that a group may use while one entry is applied. A
 * leader puts it into the entry when a budget is used up, so that all replicas refuse the same
 * commands.
 *
 * @param heapBytes the bound on each of: blocked commands, transactions, watched keys, unread
 *     messages and the sources of {@code EVAL}
 * @param uploadBytes the bound on all uploads of the group
 */
@NullMarked
public record Allowance(long heapBytes, long uploadBytes) {
  /** An allowance under which only the group's own limits apply. */
  public static final Allowance UNLIMITED = new Allowance(Long.MAX_VALUE, Long.MAX_VALUE);

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(heapBytes).putLong(uploadBytes).array();
  }

  public static Allowance read(ByteBuffer from) {
    return new Allowance(from.getLong(), from.getLong());
  }
}
