package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.Arrays;
import java.util.Collections;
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
      int times = spec.across() == Across.RANDOM_KEY ? 2 : 1;
      List<ScanCall.Request> each =
          Arrays.stream(groups)
              .boxed()
              .flatMap(
                  group -> Collections.nCopies(times, new ScanCall.Request(group, own)).stream())
              .toList();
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

  /** The command of a request. Each RANDOMKEY is followed by DBSIZE, which gives its weight. */
  CommandSpec specOf(int request) {
    return spec.across() == Across.RANDOM_KEY && request % 2 == 1
        ? CommandTable.standard().find("dbsize")
        : spec;
  }

  boolean isFlush() {
    return FlushSyntax.isFlush(spec);
  }

  /** A bit for each database that it empties. */
  int flushedDatabases() {
    if (!isFlush() || !FlushSyntax.isValid(requests.getFirst().args())) {
      return 0;
    }
    return spec.has(Trait.EMPTIES_ALL_DATABASES)
        ? -1
        : 1 << (flags >>> CommandCodec.DATABASE_SHIFT);
  }

  boolean isScan() {
    return spec.across() == Across.SCAN;
  }

  /** Writes one reply; none of these is an error. */
  void write(List<ReplyRange> replies, Randomness randomness, ReplyComposer to) {
    if (scan != null) {
      scan.take(replies.stream().map(ReplyRange::copy).toList());
      scan.write(to);
    } else if (spec.across() == Across.RANDOM_KEY) {
      weightedKey(replies, randomness).addTo(to);
    } else {
      CombinedReply.write(spec, replies, null, to);
    }
  }

  /** The groups' replies come in pairs. A last one without a size is that of the fetched values. */
  private static ReplyRange weightedKey(List<ReplyRange> replies, Randomness randomness) {
    ReplyRange chosen = replies.getFirst();
    long total = 0;
    for (int i = 0; i < replies.size(); i += 2) {
      if (!ReplyScan.isNil(replies.get(i).array(), replies.get(i).begin())) {
        long keys = i + 1 < replies.size() ? Math.max(1, replies.get(i + 1).number()) : 1;
        total += keys;
        if (Long.remainderUnsigned(randomness.nextLong(), total) < keys) {
          chosen = replies.get(i);
        }
      }
    }
    return chosen;
  }
}
