package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ReplyScan;
import java.util.ArrayList;
import java.util.List;

/**
 * A command of a transaction that names no keys and concerns those of all groups: DBSIZE, FLUSHALL,
 * SCAN. Each group carries it out, or for SCAN some of them, and of the replies one is made.
 *
 * @param place among the transaction's commands
 * @param flags of {@code CommandCodec}: they tell the database
 * @param cursor of SCAN; else null
 */
record AllKeysCommand(int place, CommandSpec spec, int flags, Args args, ScanCursor cursor) {
  private static final byte[] NO_CURSOR = {'x'};

  /** {@code groups}: those that are to carry it out, ascending. */
  static AllKeysCommand of(
      int place, CommandSpec spec, int flags, Args args, int[] groups, int version) {
    if (spec.across() != Across.SCAN || args.count() == 0) {
      return new AllKeysCommand(place, spec, flags, args.copy(), null);
    }
    ScanCursor cursor = ScanCursor.of(args, groups, version);
    Args its = cursor == null ? Args.of(List.of(NO_CURSOR)) : cursor.argsForGroups();
    return new AllKeysCommand(place, spec, flags, its, cursor);
  }

  boolean isScan() {
    return spec.across() == Across.SCAN;
  }

  /** Whether this group carries it out. */
  boolean isFor(int group, int first) {
    return !isScan() || (cursor == null ? group == first : cursor.asks(group));
  }

  /** Writes one reply; none of these is an error. */
  void write(List<byte[]> replies, Randomness randomness, RespWriter to) {
    if (cursor != null) {
      cursor.write(replies, to);
    } else if (spec.across() == Across.RANDOM_KEY) {
      List<byte[]> keys = new ArrayList<>(replies);
      keys.removeIf(key -> ReplyScan.isNil(key, 0));
      int chosen = (int) Long.remainderUnsigned(randomness.nextLong(), Math.max(1, keys.size()));
      to.raw(keys.isEmpty() ? replies.getFirst() : keys.get(chosen));
    } else {
      CombinedReply.write(spec, replies.toArray(byte[][]::new), null, to);
    }
  }
}
