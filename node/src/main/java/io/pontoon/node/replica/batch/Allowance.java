package io.pontoon.node.replica.batch;

import io.pontoon.node.command.GrowthRoom;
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
 * @param room the bound on what the entry's writes add beyond their size
 */
@NullMarked
public record Allowance(long heapBytes, long uploadBytes, GrowthRoom room) {
  /** An allowance under which only the group's own limits apply. */
  public static final Allowance UNLIMITED = new Allowance(Long.MAX_VALUE, Long.MAX_VALUE);

  public Allowance(long heapBytes, long uploadBytes) {
    this(heapBytes, uploadBytes, GrowthRoom.UNBOUNDED);
  }

  public Allowance withRoom(GrowthRoom bound) {
    return new Allowance(heapBytes, uploadBytes, bound);
  }

  /** Without a bound on writes, this is the format of the cluster versions before 11. */
  byte[] encode() {
    boolean boundsWrites = !room.equals(GrowthRoom.UNBOUNDED);
    ByteBuffer to = ByteBuffer.allocate((boundsWrites ? 5 : 2) * Long.BYTES);
    to.putLong(heapBytes).putLong(uploadBytes);
    if (boundsWrites) {
      to.putLong(room.disk()).putLong(room.memory()).putLong(room.share());
    }
    return to.array();
  }

  public static Allowance read(ByteBuffer from) {
    return new Allowance(
        from.getLong(),
        from.getLong(),
        new GrowthRoom(readRoom(from), readRoom(from), readRoom(from)));
  }

  private static long readRoom(ByteBuffer from) {
    return from.hasRemaining() ? from.getLong() : Long.MAX_VALUE;
  }
}
