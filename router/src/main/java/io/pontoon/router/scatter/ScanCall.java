package io.pontoon.router.scatter;

import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client's SCAN: the requests to the groups, and the page built from their replies.
 */
@NullMarked
interface ScanCall {
  /** A SCAN for one group. */
  record Request(int group, Args args) {}

  /**
   * Reads the arguments of a client's SCAN; null if its cursor is not a number.
   *
   * @param groups whose keys are scanned: ascending, at least one
   */
  static @Nullable ScanCall of(Args args, RouteTable table, int[] groups) {
    Long cursor = ScanCursor.parse(args.text(0));
    if (cursor == null) {
      return null;
    }
    int version = table.map().version();
    return version >= ClusterVersion.SLOT_SCANS || SlotScan.isOwn(cursor)
        ? new SlotScan(args, cursor, table, groups)
        : ScanCursor.of(args, groups, version);
  }

  /**
   * Returns the requests of the next round. {@code most} limits their number, but not every cursor
   * format can honor that limit.
   */
  List<Request> next(int most);

  /**
   * Handles the replies to the last round, none of which is an error. Returns whether the page has
   * room for another round.
   */
  boolean take(List<byte[]> replies);

  /** Whether nothing could be scanned, because the slot at the cursor is migrating. */
  boolean isStalled();

  /** Writes the page of the replies so far. */
  void write(ReplyComposer to);
}
