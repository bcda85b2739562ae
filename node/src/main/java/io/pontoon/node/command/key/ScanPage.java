package io.pontoon.node.command.key;

import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.index.EntryVisitor;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that one call of SCAN examines. All databases share one keyspace, but only keys of the
 * selected one count towards COUNT, so that a small database next to a large one takes few calls.
 */
@NullMarked
final class ScanPage implements EntryVisitor {
  /**
   * The approximate limit on keys of other databases that one call skips, which takes a few
   * milliseconds.
   */
  private static final int SKIPPED_MAX = 1 << 16;

  /** Visits about {@code count} keys; returns the next cursor, 0 at the end. */
  private interface Step {
    long scan(long cursor, int count);
  }

  private final Execution x;
  private final EntryVisitor visitor;
  private int examined;
  private int skipped;

  /** {@code visitor} gets the keys of the selected database. */
  ScanPage(Execution x, EntryVisitor visitor) {
    this.x = x;
    this.visitor = visitor;
  }

  /** Examines about {@code count} keys from a cursor on; returns the next cursor, 0 at the end. */
  long walk(long cursor, int count) {
    return walk(cursor, count, (from, most) -> x.keyspace.walk().scan(from, most, this));
  }

  /** Examines about {@code count} keys of a range; returns the position that it has reached. */
  long walk(ScanRange range, int count) {
    int end = x.script.slots().firstRedirected(range.firstSlot(), range.endSlot(), range.epoch());
    if (end == range.firstSlot()) {
      return range.from();
    }
    long cursor = (long) range.from() << GroupCursor.ZERO_BITS;
    long next =
        walk(cursor, count, (from, most) -> x.keyspace.walk().scanTo(end, from, most, this));
    return next == 0 ? (long) end << ScanRange.HASH_BITS : next >>> GroupCursor.ZERO_BITS;
  }

  private long walk(long cursor, int count, Step step) {
    long all = x.keyspace.databases().size(x.database());
    long next = x.keyspace.walk().resume(cursor);
    while (examined < all) {
      if (examined >= count || skipped >= Math.max(count, SKIPPED_MAX)) {
        return x.keyspace.walk().alignScan(next, 1L << GroupCursor.ZERO_BITS, this);
      }
      next = step.scan(next, count - examined);
      if (next == 0) {
        break;
      }
    }
    return 0;
  }

  @Override
  public void visit(long entry) {
    x.spend(Work.STEPS_OF_VISIT);
    if (x.keyspace.databases().of(entry) == x.database()) {
      examined++;
      visitor.visit(entry);
    } else {
      skipped++;
    }
  }
}
