package io.pontoon.node.command.array;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.index.ValueType;
import org.jspecify.annotations.NullMarked;

/** ARRING, which uses an array as a ring buffer, and renumbers it when the ring's size changes. */
@NullMarked
final class RingCommand {
  /** The cost of copying an element, relative to visiting one. */
  private static final int COPY_COST = 2;

  private RingCommand() {}

  static void run(Execution x) {
    Rejection.unless(x.parser.isInteger(1, Long.MIN_VALUE, "ERR invalid size"));
    long size = x.parser.number;
    Rejection.unless(size > 0, "ERR size must be positive");
    SparseArray array = SparseArray.open(x);
    long length = array.length();
    boolean hasWrapped = array.cursor() != 0 && Indexes.isBelow(array.cursor(), length);
    if (Indexes.isBelow(size, length) || (size != length && hasWrapped)) {
      array = resized(x, array, Indexes.min(size, length));
    }
    long next = array.cursor();
    for (int i = 2; i < x.args.count(); i++) {
      next = Long.remainderUnsigned(next, size);
      array.set(x, next++, i);
    }
    array.setCursor(next);
    x.changes.changed(0);
    x.reply.integer(next - 1);
  }

  /**
   * Keeps the newest elements up to the first gap, and renumbers them so that the oldest is at
   * index 0.
   */
  private static SparseArray resized(Execution x, SparseArray ring, long most) {
    long last = ring.length() - 1;
    long newest = ring.cursor() == 0 ? last : Long.remainderUnsigned(ring.cursor() - 1, last + 1);
    long newer = runEndingAt(ring, newest, Math.min(most, x.limits.elementsMax()));
    long older =
        newer == newest + 1
            ? runEndingAt(ring, last, Math.min(most - newer, x.limits.elementsMax()))
            : 0;
    Rejection.unless(x.mayLookAt(COPY_COST * (newer + older)));
    SparseArray next = SparseArray.draft(x);
    append(x, ring, last, older, next);
    append(x, ring, newest, newer, next);
    next.setCursor(next.count());
    long expireAt = x.keyspace.expiry().expireAt(ring.entry());
    x.keyspace.give(
        next.entry(), ValueType.ARRAY, x.args.array(), x.args.offset(0), x.args.length(0));
    return new SparseArray(x.keyspace, x.keyspace.expiry().setExpireAt(x.find(0), expireAt));
  }

  /** The number of consecutive elements that end at an index, up to {@code most}. */
  private static long runEndingAt(SparseArray array, long end, long most) {
    long[] count = {0};
    array.visit(end, 0, () -> array.index() == end - count[0] && ++count[0] < most);
    return Math.min(count[0], most);
  }

  private static void append(Execution x, SparseArray from, long end, long count, SparseArray to) {
    if (count > 0) {
      from.visit(
          end - count + 1,
          end,
          () -> {
            to.set(x, to.count(), from.value(x), 0, from.valueLength());
            return true;
          });
    }
  }
}
