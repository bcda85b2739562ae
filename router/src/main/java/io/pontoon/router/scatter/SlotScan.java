package io.pontoon.router.scatter;

import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A call of SCAN in the order of slots, which does not depend on placement. The cursor holds a
 * marker bit, the revision of the prefix rules and a {@link ScanRange} position, in at most 14
 * digits. Other rules put keys in other slots, so a cursor of another revision starts the scan
 * again, as does one from before cluster version 7.
 */
@NullMarked
final class SlotScan implements ScanCall {
  private static final int POSITION_BITS = 30;
  private static final int REVISION_BITS = 14;

  /** Marks a cursor of this kind. No {@link ScanCursor} has this bit as its highest. */
  private static final long MARKER = 1L << 46;

  /**
   * The most ranges in one call. This bounds the work when few keys match and slots are scattered.
   */
  private static final int RANGES_MAX = 4096;

  private final RouteTable table;
  private final int[] groups;
  private final List<byte[]> options;
  private final long count;

  /** The cursor of position 0. */
  private final long base;

  private final int start;
  private final List<byte[]> page = new ArrayList<>();
  private List<SlotRange> asked = List.of();

  /** Where the range after the last round begins. */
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
    // As in Redis, a cursor such as -1 is at the end: it names a group that never existed.
    boolean isBeyond = cursor >>> GroupCursor.BITS >= table.map().nextGroup();
    this.start = continues ? (int) (cursor - base) : isBeyond ? ScanRange.END - 1 : 0;
    this.position = start;
  }

  /** Whether a cursor has this form, which a router may get before it learns of the upgrade. */
  static boolean isOwn(long cursor) {
    return cursor >>> (POSITION_BITS + REVISION_BITS) == MARKER >>> (POSITION_BITS + REVISION_BITS);
  }

  @Override
  public List<Request> next(int most) {
    // A range in which the last page ended most likely fills this page too.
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
      // A full page still takes empty ranges, so that the page with the last key ends the scan.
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
  public void write(RespWriter to) {
    to.array(2);
    to.bulk(position == ScanRange.END ? "0" : Long.toString(base + position));
    ScanReply.writeKeys(page, to);
  }
}
