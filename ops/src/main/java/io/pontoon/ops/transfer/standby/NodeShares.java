package io.pontoon.ops.transfer.standby;

import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Estimates each node's share of a dump, and compares it with the node's limits. The mirror knows
 * the memory of all keys, which is divided among the slots in proportion to their bytes in the
 * dump.
 */
@NullMarked
public final class NodeShares {
  /** What a key takes in memory beside its name, even if its value is cold. */
  private static final int KEY_BYTES = 40;

  private final PrefixRules rules;
  private final List<Reply> nodes;
  private final long[] dumped = new long[Slots.COUNT];
  private final long[] fixed = new long[Slots.COUNT];

  /** {@code room} is the reply to {@code STANDBY ROOM}. An error leaves only the total to check. */
  public NodeShares(Reply room) {
    rules = room.isError() ? PrefixRules.NONE : new PrefixRules(room.parts().getFirst().texts());
    nodes = room.isError() ? List.of() : room.parts().get(1).parts();
  }

  public void add(byte[] key, long valueBytes) {
    int slot = rules.slot(key);
    fixed[slot] += KEY_BYTES + key.length;
    dumped[slot] += KEY_BYTES + key.length + valueBytes;
  }

  /**
   * Throws if a node or the cluster has too little room.
   *
   * @param dataBytes the memory of one copy of all keys
   * @param maxmemory the cluster's limit; 0 for none
   */
  public void requireFit(long dataBytes, long maxmemory) {
    double scale = (double) dataBytes / Math.max(1, Arrays.stream(dumped).sum());
    long total = 0;
    for (Reply node : nodes) {
      List<Reply> fields = node.parts();
      String name = "node" + fields.getFirst().number();
      BitSet slots = BitSet.valueOf(fields.get(1).bytes());
      long data = (long) (scale * sum(dumped, slots));
      long hotMax = fields.get(3).number();
      require(name, data, fields.get(2).number(), hotMax > 0 ? "tiering.data-max" : "memory.max");
      require(name, Math.min(data, sum(fixed, slots)), hotMax, "memory.max");
      // Data is in a snapshot, and in the log or the next one. Cold files may be half garbage.
      long cold = hotMax > 0 ? Math.max(0, data - hotMax) : 0;
      require(name, 2 * (data + cold), fields.get(4).number(), "disk space");
      total += data;
    }
    require("the cluster", Math.max(total, dataBytes), maxmemory, "maxmemory");
  }

  private static long sum(long[] bySlot, BitSet slots) {
    return slots.stream().mapToLong(slot -> bySlot[slot]).sum();
  }

  private static void require(String holder, long needed, long limit, String what) {
    if (limit > 0 && needed > limit) {
      throw new TransferException(
          "Pontoon keeps its keys, because %s needs about %s bytes of %s for the dump, and has %s; raise that, or add nodes"
              .formatted(holder, TransferReport.shown(needed), what, TransferReport.shown(limit)));
    }
  }
}
