package io.pontoon.node.command.zset;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.zset.ScoreRange.Kind;
import io.pontoon.node.store.SortedSets.MemberVisitor;

/** ZRANGE, its older forms, and what counts, keeps or removes ranges of sorted sets. */
public final class SortedSetRanges {
  private final Execution x;
  private final boolean stores;

  /** Null as long as an option may tell. */
  private Kind kind;

  private Boolean reversed;
  private boolean withScores;
  private long offset;
  private long limit = -1;

  private SortedSetRanges(Execution x, Kind kind, Boolean reversed, boolean stores) {
    this.x = x;
    this.kind = kind;
    this.reversed = reversed;
    this.stores = stores;
  }

  public static void bind(Binder binder) {
    binder.bind("zrange", x -> run(x, null, null));
    binder.bind("zrevrange", x -> run(x, Kind.RANK, true));
    binder.bind("zrangebyscore", x -> run(x, Kind.SCORE, false));
    binder.bind("zrevrangebyscore", x -> run(x, Kind.SCORE, true));
    binder.bind("zrangebylex", x -> run(x, Kind.LEX, false));
    binder.bind("zrevrangebylex", x -> run(x, Kind.LEX, true));
    binder.bind("zrangestore", x -> new SortedSetRanges(x, null, null, true).run(1));
    binder.bind("zcount", x -> count(x, Kind.SCORE));
    binder.bind("zlexcount", x -> count(x, Kind.LEX));
    binder.bind("zremrangebyrank", x -> remove(x, Kind.RANK));
    binder.bind("zremrangebyscore", x -> remove(x, Kind.SCORE));
    binder.bind("zremrangebylex", x -> remove(x, Kind.LEX));
  }

  private static void count(Execution x, Kind kind) {
    ScoreRange range = ScoreRange.read(x, kind, 1, 2);
    long set = range == null ? WRONG_TYPE : x.use(0, SORTED_SET);
    if (set != WRONG_TYPE) {
      range.find(set, false);
      x.reply.integer(range.count());
    }
  }

  private static void remove(Execution x, Kind kind) {
    ScoreRange range = ScoreRange.read(x, kind, 1, 2);
    long set = range == null ? WRONG_TYPE : x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    range.find(set, false);
    if (range.count() > 0) {
      x.keyspace.sortedSets().removeRange(set, range.first(), range.count());
      x.changes.changed(0);
    }
    x.reply.integer(range.count());
  }

  private static void run(Execution x, Kind kind, Boolean reversed) {
    new SortedSetRanges(x, kind, reversed, false).run(0);
  }

  /** {@code key} tells which argument names the set; the bounds stand behind it. */
  private void run(int key) {
    if (!readOptions(key + 3)) {
      return;
    }
    Kind by = kind == null ? Kind.RANK : kind;
    boolean back = reversed != null && reversed;
    if (limit != -1 && by == Kind.RANK) {
      x.reply.error(
          "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
      return;
    }
    offset = by == Kind.RANK ? 0 : offset; // as Redis does: LIMIT 5 -1 means nothing there
    if (withScores && by == Kind.LEX) {
      x.reply.error("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
      return;
    }
    boolean swapped = back && by != Kind.RANK;
    ScoreRange range = ScoreRange.read(x, by, key + (swapped ? 2 : 1), key + (swapped ? 1 : 2));
    long set = range == null ? WRONG_TYPE : x.use(key, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    range.find(set, back);
    long count = offset < 0 ? 0 : Math.max(0, range.count() - offset);
    count = limit < 0 ? count : Math.min(count, limit);
    long from = back ? range.first() + range.count() - 1 - offset : range.first() + offset;
    if (stores) {
      store(set, from, count, back);
    } else {
      reply(set, from, count, back);
    }
  }

  private boolean readOptions(int first) {
    Args args = x.args;
    for (int i = first; i < args.count(); i++) {
      if (!stores && args.is(i, "WITHSCORES")) {
        withScores = true;
      } else if (args.is(i, "LIMIT") && i + 2 < args.count()) {
        if (!x.parser.integer(i + 1)) {
          return false;
        }
        offset = x.parser.number;
        if (!x.parser.integer(i + 2)) {
          return false;
        }
        limit = x.parser.number;
        i += 2;
      } else if (reversed == null && args.is(i, "REV")) {
        reversed = true;
      } else if (kind == null && args.is(i, "BYSCORE")) {
        kind = Kind.SCORE;
      } else if (kind == null && args.is(i, "BYLEX")) {
        kind = Kind.LEX;
      } else {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
    }
    return true;
  }

  private void visit(long set, long from, long count, boolean back, MemberVisitor visitor) {
    if (count == 0) {
      return;
    }
    long[] left = {count};
    MemberVisitor counting = member -> visitor.visit(member) && --left[0] > 0;
    if (back) {
      x.keyspace.sortedSets().visitBack(set, from, counting);
    } else {
      x.keyspace.sortedSets().visit(set, from, counting);
    }
  }

  private void reply(long set, long from, long count, boolean back) {
    if (!x.result.fitsElements(count)) {
      return;
    }
    boolean pairs = withScores && x.reply.resp3();
    x.reply.array((int) (withScores && !pairs ? 2 * count : count));
    visit(
        set,
        from,
        count,
        back,
        member -> withScores ? x.result.scored(member, pairs) : x.result.member(member));
  }

  private void store(long set, long from, long count, boolean back) {
    StoredSortedSet result = new StoredSortedSet(x, 0);
    if (count == 0) {
      result.store();
      return;
    }
    visit(
        set,
        from,
        count,
        back,
        member -> {
          int length = member.length();
          byte[] name = x.scratch.bytes(length);
          member.read(name, 0);
          return result.add(member.score(), name, length);
        });
    result.store();
  }
}
