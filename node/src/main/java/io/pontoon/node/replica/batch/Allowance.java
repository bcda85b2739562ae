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
 * @param diskBytes the bound on what one write adds; 0 if the disk is full
 * @param memoryBytes the bound on what one write adds to the memory of a node without tiering
 */
@NullMarked
public record Allowance(long heapBytes, long uploadBytes, long diskBytes, long memoryBytes) {
  /** An allowance under which only the group's own limits apply. */
  public static final Allowance UNLIMITED = new Allowance(Long.MAX_VALUE, Long.MAX_VALUE);

  public Allowance(long heapBytes, long uploadBytes) {
    this(heapBytes, uploadBytes, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public Allowance withRoom(long disk, long memory) {
    return new Allowance(heapBytes, uploadBytes, disk, memory);
  }

  /** Without a bound on writes, this is the format of the cluster versions before 11. */
  byte[] encode() {
    boolean boundsWrites = diskBytes != Long.MAX_VALUE || memoryBytes != Long.MAX_VALUE;
    ByteBuffer to = ByteBuffer.allocate((boundsWrites ? 4 : 2) * Long.BYTES);
    to.putLong(heapBytes).putLong(uploadBytes);
    return (boundsWrites ? to.putLong(diskBytes).putLong(memoryBytes) : to).array();
  }

  public static Allowance read(ByteBuffer from) {
    return new Allowance(from.getLong(), from.getLong(), readRoom(from), readRoom(from));
  }

  private static long readRoom(ByteBuffer from) {
    return from.hasRemaining() ? from.getLong() : Long.MAX_VALUE;
  }
}
