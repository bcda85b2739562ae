package io.pontoon.node.command.array;

import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The commands that return elements by their indexes. */
@NullMarked
final class ArrayReads {
  private static final int RANGE_MAX = 1_000_000;

  /**
   * The maximum reply size of one array index in bytes, including the header of its index-value
   * pair.
   */
  private static final int INDEX_BYTES = 32;

  private ArrayReads() {}

  static void get(Execution x, boolean asArray) {
    SparseArray array = SparseArray.open(x);
    if (asArray) {
      x.reply.array(x.args.count() - 1);
    }
    for (int i = 1; i < x.args.count(); i++) {
      if (array.find(Indexes.parse(x.args, i))) {
        array.replyValue(x);
      } else {
        replyGap(x, 1);
      }
    }
  }

  static void next(Execution x) {
    long next = SparseArray.open(x).cursor();
    if (next == SparseArray.END) {
      x.reply.nil();
    } else {
      x.reply.unsigned(next);
    }
  }

  static void range(Execution x) {
    long from = Indexes.parse(x.args, 1);
    long to = Indexes.parse(x.args, 2);
    SparseArray array = SparseArray.open(x);
    Rejection.unless(
        Indexes.isBelow(Indexes.distance(from, to), RANGE_MAX),
        "ERR range exceeds maximum of " + RANGE_MAX + " items");
    x.reply.array((int) Indexes.distance(from, to) + 1);
    replyRange(x, array, from, to);
  }

  /**
   * Executes ARLASTITEMS: replies with the elements that precede the insertion cursor, wrapping
   * around to the array's end.
   */
  static void lastItems(Execution x) {
    Rejection.unless(x.parser.isInteger(1, Long.MIN_VALUE, "ERR invalid COUNT"));
    long wanted = x.parser.number;
    if (wanted <= 0) {
      x.reply.array(0);
      return;
    }
    Rejection.unlessArity(x, x.args.count() <= 3);
    boolean newestFirst = x.args.count() == 3;
    Rejection.unless(!newestFirst || x.args.is(2, "REV"), Errors.SYNTAX);
    SparseArray array = SparseArray.open(x);
    long count = Math.min(wanted, array.count());
    Rejection.unless(x.result.fitsElements(count));
    long length = array.length();
    long end = array.cursor() == 0 ? length : array.cursor();
    long newer = Indexes.min(count, end);
    x.reply.array((int) count);
    if (newestFirst) {
      replyBefore(x, array, end, newer, true);
      replyBefore(x, array, length, count - newer, true);
    } else {
      replyBefore(x, array, length, count - newer, false);
      replyBefore(x, array, end, newer, false);
    }
  }

  private static void replyBefore(
      Execution x, SparseArray array, long end, long count, boolean descending) {
    if (count > 0) {
      replyRange(x, array, descending ? end - 1 : end - count, descending ? end - count : end - 1);
    }
  }

  private static void replyRange(Execution x, SparseArray array, long from, long to) {
    long[] written = {0};
    array.visit(
        from,
        to,
        () -> {
          long position = Indexes.distance(from, array.index());
          replyGap(x, position - written[0]);
          array.replyValue(x);
          written[0] = position + 1;
          return true;
        });
    replyGap(x, Indexes.distance(from, to) + 1 - written[0]);
  }

  private static void replyGap(Execution x, long count) {
    if (count > 0) {
      Rejection.unless(x.result.fitsElements(count));
      x.spend(count);
      for (long i = 0; i < count; i++) {
        x.reply.nil();
      }
    }
  }

  static void scan(Execution x) {
    long from = Indexes.parse(x.args, 1);
    long to = Indexes.parse(x.args, 2);
    Rejection.unlessArity(x, x.args.count() == 3 || x.args.count() == 5);
    Rejection.unless(x.args.count() == 3 || x.args.is(3, "LIMIT"), Errors.SYNTAX);
    long limit = x.args.count() == 3 ? Long.MAX_VALUE : limit(x, 4);
    replyMatches(x, SparseArray.open(x), from, to, limit, true, () -> true);
  }

  static long limit(Execution x, int argument) {
    Rejection.unless(x.parser.integer(argument));
    Rejection.unless(x.parser.number > 0, "ERR LIMIT must be positive");
    return x.parser.number;
  }

  /**
   * Replies with the indexes of the elements that pass a test, or with pairs of index and value.
   */
  static void replyMatches(
      Execution x,
      SparseArray array,
      long from,
      long to,
      long limit,
      boolean withValues,
      BooleanSupplier test) {
    int start = x.reply.length();
    int[] count = {0};
    array.visit(
        from,
        to,
        () -> {
          if (!test.getAsBoolean()) {
            return true;
          }
          Rejection.unless(x.result.fits(INDEX_BYTES));
          if (withValues) {
            x.reply.array(2);
            x.reply.unsigned(array.index());
            array.replyValue(x);
          } else {
            x.reply.unsigned(array.index());
          }
          return ++count[0] < limit;
        });
    int end = x.reply.length();
    x.reply.array(count[0]);
    x.reply.bringForward(end, start);
  }
}
