package io.pontoon.router.scatter;

import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A call of SCAN in the order of slots, which does not depend on placement. The cursor holds a
 * marker bit, the revision of the prefix rules and a {@link ScanRange} position, in at most 14
 * digits. Different prefix rules put keys in different slots, so a cursor with another revision
 * restarts the scan. So does a cursor from before cluster version 7.
 */
@NullMarked
final class SlotScan implements ScanCall {
  private static final int POSITION_BITS = 30;
  private static final int REVISION_BITS = 14;

  /**
   * The bit that marks a cursor of a scan in slot order. It is never the highest set bit of a
   * {@link ScanCursor}.
   */
  private static final long MARKER = 1L << 46;

  /**
   * The most ranges in one call. This bounds the work when few keys match and slots are scattered.
   */
  private static final int RANGES_MAX = 4096;

  private final RouteTable table;
  private final int[] groups;
  private final List<byte[]> options;
  private final long count;

  /** The cursor for position 0: the marker bit and the revision of the prefix rules. */
  private final long base;

  private final int start;
  private final List<byte[]> page = new ArrayList<>();
  private List<SlotRange> asked = List.of();

  /** The start position of the first range that the last round has not requested. */
  private int afterAsked;

  /** All keys before this position have been scanned. */
  private int position;

  private long keys;

  SlotScan(Args args, long cursor, RouteTable table, int[] groups) {
    this.table = table;
    this.groups = groups;
    this.options = IntStream.range(1, args.count()).mapToObj(args::bytes).toList();
    this.count = ScanCursor.count(args);
    long revision = table.map().rules().revision() % (1 << REVISION_BITS);
    this.base = MARKER | revision << POSITION_BITS;
    boolean continues = cursor >>> POSITION_BITS == base >>> POSITION_BITS;
    // A cursor such as -1 names a group that never existed. Such a cursor ends the scan, as in
    // Redis.
    boolean isBeyond = cursor >>> GroupCursor.BITS >= table.map().nextGroup();
    this.start = continues ? (int) (cursor - base) : isBeyond ? ScanRange.END - 1 : 0;
    this.position = start;
  }

  /**
   * Whether the cursor belongs to a scan in slot order. A router may receive such a cursor before
   * it learns of the upgrade that has enabled them.
   */
  static boolean isOwn(long cursor) {
    return cursor >>> (POSITION_BITS + REVISION_BITS) == MARKER >>> (POSITION_BITS + REVISION_BITS);
  }

  @Override
  public List<Request> next(int most) {
    // If the previous page ended within a range, the rest of that range will probably fill this
    // page too, so request only one range.
    int wanted = isWithinRange() ? 1 : Math.min(most, ScanCursor.atOnce(count));
    List<SlotRange> ranges = SlotRange.of(table, groups, position, Slots.COUNT, wanted + 1);
    asked = ranges.subList(0, Math.min(wanted, ranges.size()));
    afterAsked = ranges.size() > wanted ? ranges.getLast().range().from() : ScanRange.END;
    return asked.stream().map(each -> new Request(each.group(), each.args(options))).toList();
  }

  private boolean isWithinRange() {
    int slot = position >>> ScanRange.HASH_BITS;
    return position != slot << ScanRange.HASH_BITS
        || (slot > 0 && table.groupOf(slot - 1) == table.groupOf(slot));
  }

  @Override
  public boolean take(List<byte[]> replies) {
    for (int i = 0; i < replies.size(); i++) {
      byte[] reply = replies.get(i);
      ScanRange range = asked.get(i).range();
      long reached = ScanReply.cursor(reply);
      // A full page stops only at the next range that has keys, and skips empty ranges. So the page
      // with the last key also ends the scan.
      if (keys >= count && ScanReply.keys(reply) > 0) {
        position = range.from();
        return false;
      }
      page.add(reply);
      keys += ScanReply.keys(reply);
      if (reached < range.end()) {
        position = (int) reached;
        return false;
      }
    }
    position = afterAsked;
    return position < ScanRange.END && page.size() < RANGES_MAX;
  }

  @Override
  public boolean isStalled() {
    return position == start;
  }

  @Override
  public void write(ReplyComposer to) {
    to.writer().array(2);
    to.writer().bulk(position == ScanRange.END ? "0" : Long.toString(base + position));
    ScanReply.writeKeys(page, to);
  }
}
