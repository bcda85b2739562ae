package io.pontoon.node.command.list;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.LIST;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.ListSearch;
import io.pontoon.node.store.Lists;

/** Where elements stand in lists: LPOS, and what LREM and LINSERT look for. */
final class ListPositions {
  private ListPositions() {}

  /** Begins a search for the element in argument {@code wanted}. */
  static ListSearch search(Execution x, int wanted) {
    return new ListSearch(x.keyspace, x.args.array(), x.args.offset(wanted), x.args.length(wanted));
  }

  /**
   * The index of the next matching element, from {@code from} on to the end or to the beginning; -1
   * when there is none.
   */
  static long next(Execution x, long list, ListSearch search, long from, boolean back) {
    long distance = x.keyspace.lists().distanceTo(list, from, back, search);
    x.spend((distance < 0 ? ~distance : distance) * Lists.STEPS_OF_COMPARISON);
    return distance < 0 ? -1 : back ? from - distance : from + distance;
  }

  /** LPOS key element [RANK rank] [COUNT matches] [MAXLEN len]. */
  static void lpos(Execution x) {
    Args args = x.args;
    long rank = 1;
    long count = -1;
    long most = 0;
    for (int i = 2; i < args.count(); i += 2) {
      boolean more = i + 1 < args.count();
      if (more && args.is(i, "RANK")) {
        if (!isRank(x, i + 1)) {
          return;
        }
        rank = x.parser.number;
      } else if (more && args.is(i, "COUNT")) {
        if (!x.parser.isInteger(i + 1, 0, "ERR COUNT can't be negative")) {
          return;
        }
        count = x.parser.number;
      } else if (more && args.is(i, "MAXLEN")) {
        if (!x.parser.isInteger(i + 1, 0, "ERR MAXLEN can't be negative")) {
          return;
        }
        most = x.parser.number;
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    positions(x, rank, count, most == 0 ? Long.MAX_VALUE : most);
  }

  private static boolean isRank(Execution x, int i) {
    if (!x.parser.integer(i)) {
      return false;
    }
    if (x.parser.number == Long.MIN_VALUE) {
      x.reply.error(Errors.LONG_RANGE);
      return false;
    }
    if (x.parser.number == 0) {
      x.reply.error(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or"
              + " use negative to start from the end of the list");
      return false;
    }
    return true;
  }

  /** {@code count}: -1 for one position, not in an array; 0 for all. */
  private static void positions(Execution x, long rank, long count, long most) {
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    x.scratch.forgetFound();
    long size = list == ABSENT ? 0 : x.keyspace.lists().size(list);
    boolean back = rank < 0;
    long wanted = count < 0 ? 1 : count == 0 ? Long.MAX_VALUE : count;
    long at = back ? size - 1 : 0;
    long end = back ? Math.max(-1, size - 1 - most) : Math.min(size, most);
    long skipped = Math.abs(rank) - 1;
    ListSearch search = search(x, 1);
    for (long taken = 0; at != end && at >= 0 && at < size && taken < wanted; ) {
      long found = next(x, list, search, at, back);
      if (found < 0 || (back ? found <= end : found >= end)) {
        break;
      }
      if (skipped-- <= 0) {
        x.scratch.addFound(found);
        taken++;
      }
      at = back ? found - 1 : found + 1;
    }
    x.result.foundNumbers(count >= 0);
  }
}
