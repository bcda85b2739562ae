package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplyScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A command of a transaction that names no keys and concerns those of all groups: DBSIZE, FLUSHALL,
 * SCAN. Each group carries it out, or for SCAN some of them, and of the replies one is made.
 *
 * @param place among the transaction's commands
 * @param flags of {@code CommandCodec}: they tell the database
 * @param requests what the groups execute; a SCAN may have several for one group
 * @param scan of SCAN; else null
 */
record AllKeysCommand(
    int place, CommandSpec spec, int flags, List<ScanCall.Request> requests, ScanCall scan) {
  private static final byte[] NO_CURSOR = {'x'};

  /** A transaction's SCAN has one round, of this many ranges or one for each group. */
  private static final int RANGES_MIN = 32;

  /** {@code groups}: those that are to carry it out, ascending. */
  static AllKeysCommand of(
      int place, CommandSpec spec, int flags, Args args, RouteTable table, int[] groups) {
    if (spec.across() != Across.SCAN) {
      Args own = args.copy();
      List<ScanCall.Request> each =
          Arrays.stream(groups).mapToObj(group -> new ScanCall.Request(group, own)).toList();
      return new AllKeysCommand(place, spec, flags, each, null);
    }
    ScanCall scan = args.count() == 0 ? null : ScanCall.of(args, table, groups);
    if (scan != null) {
      int most = Math.max(RANGES_MIN, groups.length);
      return new AllKeysCommand(place, spec, flags, scan.next(most), scan);
    }
    Args invalid = args.count() == 0 ? args.copy() : Args.of(List.of(NO_CURSOR));
    return new AllKeysCommand(
        place, spec, flags, List.of(new ScanCall.Request(groups[0], invalid)), null);
  }

  boolean isScan() {
    return spec.across() == Across.SCAN;
  }

  /** Writes one reply; none of these is an error. */
  void write(List<byte[]> replies, Randomness randomness, RespWriter to) {
    if (scan != null) {
      scan.take(replies);
      scan.write(to);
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
