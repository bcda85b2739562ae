package io.pontoon.node.command.list;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.LIST;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.MultiPop;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.Lists.ElementVisitor;

/** Lists: https://redis.io/docs/latest/commands/?group=list. */
public final class ListCommands {
  private ListCommands() {}

  public static void bind(Binder binder) {
    binder.bind("lpush", x -> push(x, true, false));
    binder.bind("rpush", x -> push(x, false, false));
    binder.bind("lpushx", x -> push(x, true, true));
    binder.bind("rpushx", x -> push(x, false, true));
    binder.bind("lpop", x -> pop(x, true));
    binder.bind("rpop", x -> pop(x, false));
    binder.bind("llen", ListCommands::len);
    binder.bind("lindex", ListCommands::index);
    binder.bind("lset", ListCommands::set);
    binder.bind("lrange", ListCommands::range);
    binder.bind("ltrim", ListCommands::trim);
    binder.bind("lrem", ListCommands::rem);
    binder.bind("linsert", ListCommands::insert);
    binder.bind("lmove", ListCommands::move);
    binder.bind("rpoplpush", x -> move(x, false, true));
    binder.bind("lmpop", x -> mPop(x, 0));
    binder.bind("blmpop", ListCommands::bMPop);
    binder.bind("blpop", x -> bPop(x, true));
    binder.bind("brpop", x -> bPop(x, false));
    binder.bind("blmove", ListCommands::bMove);
    binder.bind("brpoplpush", x -> bMove(x, false, true));
    binder.bind("lpos", ListPositions::lpos);
  }

  /** Puts bytes at an end of the list that argument {@code key} names, which is made if need be. */
  private static long push(
      Execution x, int key, long list, boolean left, byte[] from, int offset, int length) {
    Args args = x.args;
    Lists lists = x.keyspace.lists();
    long there =
        list == ABSENT ? lists.create(args.array(), args.offset(key), args.length(key)) : list;
    x.changes.changed(key);
    return lists.insert(there, left ? 0 : lists.size(there), from, offset, length, x.seed);
  }

  private static void push(Execution x, boolean left, boolean onlyToThere) {
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    if (list == ABSENT && onlyToThere) {
      x.reply.integer(0);
      return;
    }
    Args args = x.args;
    for (int i = 1; i < args.count(); i++) {
      list = push(x, 0, list, left, args.array(), args.offset(i), args.length(i));
    }
    x.reply.integer(x.keyspace.lists().size(list));
  }

  private static void pop(Execution x, boolean left) {
    if (x.args.count() > 2) {
      x.reply.error(CommandErrors.wrongArity(x.spec()));
      return;
    }
    boolean several = x.args.count() == 2;
    if (several && !x.parser.isInteger(1, 0, "ERR value is out of range, must be positive")) {
      return;
    }
    long count = several ? x.parser.number : 1;
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    if (list == ABSENT && several) {
      x.reply.nilArray();
    } else if (list == ABSENT) {
      x.reply.nil();
    } else if (several) {
      take(x, 0, list, left, count);
    } else if (one(x, list, left)) {
      x.keyspace.lists().removeSought(list);
      x.changes.changed(0);
    }
  }

  /** Writes the first or the last element. */
  private static boolean one(Execution x, long list, boolean left) {
    Lists lists = x.keyspace.lists();
    lists.seek(list, left ? 0 : lists.size(list) - 1);
    return x.result.element(lists);
  }

  /** Writes so many elements from an end as an array, and removes them. */
  private static void take(Execution x, int key, long list, boolean left, long most) {
    Lists lists = x.keyspace.lists();
    long size = lists.size(list);
    long count = Math.min(most, size);
    x.reply.array((int) count);
    if (count == 0) {
      return;
    }
    long[] written = {0};
    ElementVisitor writing = element -> x.result.element(element) && ++written[0] < count;
    if (left) {
      lists.visit(list, 0, writing);
    } else {
      lists.visitBack(list, size - 1, writing);
    }
    if (written[0] == count) { // else the error is the reply, and nothing is done
      lists.remove(list, left ? 0 : size - count, count);
      x.changes.changed(key);
    }
  }

  private static void len(Execution x) {
    long list = x.use(0, LIST);
    if (list != WRONG_TYPE) {
      x.reply.integer(list == ABSENT ? 0 : x.keyspace.lists().size(list));
    }
  }

  private static void index(Execution x) {
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    if (list == ABSENT) {
      x.reply.nil();
      return;
    }
    if (!x.parser.integer(1)) {
      return;
    }
    long size = x.keyspace.lists().size(list);
    long index = x.parser.number < 0 ? x.parser.number + size : x.parser.number;
    if (index < 0 || index >= size) {
      x.reply.nil();
    } else {
      x.keyspace.lists().seek(list, index);
      x.result.element(x.keyspace.lists());
    }
  }

  private static void set(Execution x) {
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    if (list == ABSENT) {
      x.reply.error(Errors.NO_SUCH_KEY);
      return;
    }
    if (!x.parser.integer(1)) {
      return;
    }
    long size = x.keyspace.lists().size(list);
    long index = x.parser.number < 0 ? x.parser.number + size : x.parser.number;
    if (index < 0 || index >= size) {
      x.reply.error("ERR index out of range");
      return;
    }
    Args args = x.args;
    x.keyspace.lists().set(list, index, args.array(), args.offset(2), args.length(2));
    x.changes.changed(0);
    x.reply.ok();
  }

  private static void range(Execution x) {
    if (!x.parser.integer(1)) {
      return;
    }
    long start = x.parser.number;
    if (!x.parser.integer(2)) {
      return;
    }
    long end = x.parser.number;
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    long size = list == ABSENT ? 0 : x.keyspace.lists().size(list);
    long first = Math.max(0, start < 0 ? start + size : start);
    long last = Math.min(size - 1, end < 0 ? end + size : end);
    long count = first > last ? 0 : last - first + 1;
    if (!x.result.fitsElements(count)) {
      return;
    }
    x.reply.array((int) count);
    if (count > 0) {
      long[] left = {count};
      x.keyspace.lists().visit(list, first, each -> x.result.element(each) && --left[0] > 0);
    }
  }

  private static void trim(Execution x) {
    if (!x.parser.integer(1)) {
      return;
    }
    long start = x.parser.number;
    if (!x.parser.integer(2)) {
      return;
    }
    long end = x.parser.number;
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    if (list != ABSENT) {
      Lists lists = x.keyspace.lists();
      long size = lists.size(list);
      long first = Math.max(0, start < 0 ? start + size : start);
      long last = Math.min(size - 1, end < 0 ? end + size : end);
      if (first > last) {
        x.keyspace.remove(list);
      } else {
        long rest = lists.remove(list, last + 1, size - 1 - last);
        lists.remove(rest, 0, first);
      }
      x.changes.changed(0);
    }
    x.reply.ok();
  }

  private static void rem(Execution x) {
    if (!x.parser.integer(1)) {
      return;
    }
    boolean all = x.parser.number == 0 || x.parser.number == Long.MIN_VALUE;
    long wanted = all ? Long.MAX_VALUE : Math.abs(x.parser.number);
    boolean fromEnd = x.parser.number < 0;
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    Args args = x.args;
    long removed =
        list == ABSENT
            ? 0
            : x.keyspace
                .lists()
                .removeEqual(list, args.array(), args.offset(2), args.length(2), wanted, fromEnd);
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  private static void insert(Execution x) {
    boolean before = x.args.is(1, "BEFORE");
    if (!before && !x.args.is(1, "AFTER")) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    long list = x.use(0, LIST);
    if (list == WRONG_TYPE) {
      return;
    }
    long found =
        list == ABSENT ? -1 : ListPositions.next(x, list, ListPositions.search(x, 2), 0, false);
    if (found < 0) {
      x.reply.integer(list == ABSENT ? 0 : -1);
      return;
    }
    Args args = x.args;
    Lists lists = x.keyspace.lists();
    long at = before ? found : found + 1;
    list = lists.insert(list, at, args.array(), args.offset(3), args.length(3), x.seed);
    x.changes.changed(0);
    x.reply.integer(lists.size(list));
  }

  private static void move(Execution x) {
    boolean fromLeft = x.args.is(2, "LEFT");
    boolean toLeft = x.args.is(3, "LEFT");
    if (!fromLeft && !x.args.is(2, "RIGHT") || !toLeft && !x.args.is(3, "RIGHT")) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    move(x, fromLeft, toLeft);
  }

  private static void move(Execution x, boolean fromLeft, boolean toLeft) {
    long from = x.use(0, LIST);
    if (from == WRONG_TYPE) {
      return;
    }
    if (from == ABSENT) {
      x.reply.nil();
      x.blocking.findNothing();
      return;
    }
    if (x.use(1, LIST) == WRONG_TYPE || !one(x, from, fromLeft)) {
      return;
    }
    Lists lists = x.keyspace.lists();
    byte[] element = new byte[lists.length()];
    lists.read(element, 0);
    // First put, then taken away: a list that is turned by its only element keeps its expiry.
    boolean same = x.parser.sameArgument(0, 1);
    long to = push(x, 1, same ? from : x.find(1), toLeft, element, 0, element.length);
    long list = same ? to : x.find(0);
    long first = same && toLeft ? 1 : 0;
    long last = lists.size(list) - (same && !toLeft ? 2 : 1);
    lists.remove(list, fromLeft ? first : last, 1);
    x.changes.changed(0);
  }

  /** BLPOP and BRPOP key [key …] timeout. */
  private static void bPop(Execution x, boolean left) {
    int timeout = x.args.count() - 1;
    if (!x.parser.isTimeout(timeout)) {
      return;
    }
    for (int key = 0; key < timeout; key++) {
      long list = x.blocking.looksAt(key) ? x.use(key, LIST) : ABSENT;
      if (list == WRONG_TYPE) {
        return;
      }
      if (list != ABSENT) {
        x.reply.array(2);
        x.result.key(key);
        if (one(x, list, left)) {
          x.keyspace.lists().removeSought(list);
          x.changes.changed(key);
        }
        return;
      }
    }
    x.reply.nilArray();
    x.blocking.findNothing();
  }

  private static void bMove(Execution x) {
    boolean fromLeft = x.args.is(2, "LEFT");
    boolean toLeft = x.args.is(3, "LEFT");
    if (!fromLeft && !x.args.is(2, "RIGHT") || !toLeft && !x.args.is(3, "RIGHT")) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    bMove(x, fromLeft, toLeft);
  }

  private static void bMove(Execution x, boolean fromLeft, boolean toLeft) {
    if (x.parser.isTimeout(x.args.count() - 1)) {
      move(x, fromLeft, toLeft);
    }
  }

  private static void bMPop(Execution x) {
    if (x.parser.isTimeout(0)) {
      mPop(x, 1);
    }
  }

  /** LMPOP numkeys key [key …] LEFT | RIGHT [COUNT count], from argument {@code first} on. */
  private static void mPop(Execution x, int first) {
    int where = MultiPop.read(x, first, "LEFT", "RIGHT");
    if (where < 0) {
      return;
    }
    Args args = x.args;
    boolean left = args.is(where, "LEFT");
    long count = x.parser.number;
    for (int key = first + 1; key < where; key++) {
      long list = x.blocking.looksAt(key) ? x.use(key, LIST) : ABSENT;
      if (list == WRONG_TYPE) {
        return;
      }
      if (list != ABSENT) {
        x.reply.array(2);
        x.result.key(key);
        take(x, key, list, left, count);
        return;
      }
    }
    x.reply.nilArray();
    x.blocking.findNothing();
  }
}
