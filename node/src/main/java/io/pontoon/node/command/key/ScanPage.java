package io.pontoon.node.command.key;

import io.pontoon.common.command.GroupCursor;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that one call of SCAN examines. All databases share one keyspace, but only keys of the
 * selected one count towards COUNT, so that a small database beside a large one takes few calls.
 */
@NullMarked
final class ScanPage implements Keyspace.EntryVisitor {
  /** One call skips about so many keys of other databases at most: a few milliseconds. */
  private static final int SKIPPED_MAX = 1 << 16;

  private final Execution x;
  private final Keyspace.EntryVisitor visitor;
  private int examined;
  private int skipped;

  /** {@code visitor} gets the keys of the selected database. */
  ScanPage(Execution x, Keyspace.EntryVisitor visitor) {
    this.x = x;
    this.visitor = visitor;
  }

  /** Examines about {@code count} keys from a cursor on; returns the next cursor, 0 at the end. */
  long walk(long cursor, int count) {
    long all = x.keyspace.size(x.database());
    long next = cursor;
    while (examined < all) {
      if (examined >= count || skipped >= Math.max(count, SKIPPED_MAX)) {
        return x.keyspace.alignScan(next, 1L << GroupCursor.ZERO_BITS, this);
      }
      next = x.keyspace.scan(next, count - examined, this);
      if (next == 0) {
        break;
      }
    }
    return 0;
  }

  @Override
  public void visit(long entry) {
    if (x.keyspace.database(entry) == x.database()) {
      examined++;
      visitor.visit(entry);
    } else {
      skipped++;
    }
  }
}
