package io.pontoon.node.command.zset;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.CollectionScan;
import io.pontoon.node.command.collection.MultiPop;
import io.pontoon.node.command.collection.RandomElements;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.SortedSets.MemberVisitor;
import java.util.function.BooleanSupplier;

/** Members of sorted sets: https://redis.io/docs/latest/commands/?group=sorted-set. */
public final class SortedSetCommands {
  private static final String NOT_POSITIVE = "ERR value is out of range, must be positive";

  private SortedSetCommands() {}

  public static void bind(Binder binder) {
    binder.bind("zadd", x -> AddCommand.run(x, false));
    binder.bind("zincrby", x -> AddCommand.run(x, true));
    binder.bind("zrem", SortedSetCommands::rem);
    binder.bind("zscore", SortedSetCommands::score);
    binder.bind("zmscore", SortedSetCommands::mScore);
    binder.bind("zrank", x -> rank(x, false));
    binder.bind("zrevrank", x -> rank(x, true));
    binder.bind("zcard", SortedSetCommands::card);
    binder.bind("zpopmin", x -> pop(x, true));
    binder.bind("zpopmax", x -> pop(x, false));
    binder.bind("zmpop", x -> mPop(x, 0));
    binder.bind("bzpopmin", x -> bPop(x, true));
    binder.bind("bzpopmax", x -> bPop(x, false));
    binder.bind("bzmpop", SortedSetCommands::bMPop);
    binder.bind("zrandmember", SortedSetCommands::randMember);
    binder.bind("zscan", SortedSetCommands::scan);
  }

  /** Whether a member is there; its score can be read then. */
  static boolean find(Execution x, long set, int member) {
    Args args = x.args;
    return set != ABSENT
        && x.keyspace
            .sortedSets()
            .find(set, args.array(), args.offset(member), args.length(member));
  }

  private static void rem(Execution x) {
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    Args args = x.args;
    SortedSets sets = x.keyspace.sortedSets();
    int removed = 0;
    for (int i = 1; i < args.count() && set != ABSENT; i++) {
      set = sets.remove(set, args.array(), args.offset(i), args.length(i));
      removed += sets.found() ? 1 : 0;
    }
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  private static void replyScore(Execution x, long set, int member) {
    if (find(x, set, member)) {
      x.result.number(x.keyspace.sortedSets().score());
    } else {
      x.reply.nil();
    }
  }

  private static void score(Execution x) {
    long set = x.use(0, SORTED_SET);
    if (set != WRONG_TYPE) {
      replyScore(x, set, 1);
    }
  }

  private static void mScore(Execution x) {
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    x.reply.array(x.args.count() - 1);
    for (int i = 1; i < x.args.count(); i++) {
      replyScore(x, set, i);
    }
  }

  private static void rank(Execution x, boolean fromEnd) {
    Args args = x.args;
    boolean withScore = args.count() == 3;
    if (args.count() > 3) {
      x.reply.error(CommandErrors.wrongArity(x.spec()));
      return;
    }
    if (withScore && !args.is(2, "WITHSCORE")) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    if (!find(x, set, 1)) {
      if (withScore) {
        x.reply.nilArray();
      } else {
        x.reply.nil();
      }
      return;
    }
    SortedSets sets = x.keyspace.sortedSets();
    double score = sets.score();
    long rank = sets.rank(set, score, args.array(), args.offset(1), args.length(1));
    if (withScore) {
      x.reply.array(2);
    }
    x.reply.integer(fromEnd ? sets.size(set) - 1 - rank : rank);
    if (withScore) {
      x.result.number(score);
    }
  }

  private static void card(Execution x) {
    long set = x.use(0, SORTED_SET);
    if (set != WRONG_TYPE) {
      x.reply.integer(set == ABSENT ? 0 : x.keyspace.sortedSets().size(set));
    }
  }

  private static void pop(Execution x, boolean lowest) {
    Args args = x.args;
    if (args.count() > 2) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    boolean several = args.count() == 2;
    if (several && !x.parser.isInteger(1, 0, NOT_POSITIVE)) {
      return;
    }
    long most = several ? x.parser.number : 1;
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    long count = set == ABSENT ? 0 : Math.min(most, x.keyspace.sortedSets().size(set));
    boolean pairs = x.reply.resp3() && several;
    x.reply.array((int) (pairs ? count : 2 * count));
    take(x, 0, set, lowest, count, pairs);
  }

  /** Writes so many members from an end with their scores, and removes them. */
  private static void take(
      Execution x, int key, long set, boolean lowest, long count, boolean pairs) {
    if (count == 0) {
      return;
    }
    SortedSets sets = x.keyspace.sortedSets();
    long size = sets.size(set);
    long[] written = {0};
    MemberVisitor writing = member -> x.result.scored(member, pairs) && ++written[0] < count;
    if (lowest) {
      sets.visit(set, 0, writing);
    } else {
      sets.visitBack(set, size - 1, writing);
    }
    if (written[0] == count) { // else the error is the reply, and nothing is done
      sets.removeRange(set, lowest ? 0 : size - count, count);
      x.changes.changed(key);
    }
  }

  /** BZPOPMIN and BZPOPMAX key [key …] timeout. */
  private static void bPop(Execution x, boolean lowest) {
    int timeout = x.args.count() - 1;
    if (!x.parser.isTimeout(timeout)) {
      return;
    }
    for (int key = 0; key < timeout; key++) {
      long set = x.blocking.looksAt(key) ? x.use(key, SORTED_SET) : ABSENT;
      if (set == WRONG_TYPE) {
        return;
      }
      if (set != ABSENT) {
        x.reply.array(3);
        x.result.key(key);
        take(x, key, set, lowest, 1, false);
        return;
      }
    }
    x.reply.nilArray();
    x.blocking.findNothing();
  }

  private static void bMPop(Execution x) {
    if (x.parser.isTimeout(0)) {
      mPop(x, 1);
    }
  }

  /** ZMPOP numkeys key [key …] MIN | MAX [COUNT count], from argument {@code first} on. */
  private static void mPop(Execution x, int first) {
    int where = MultiPop.read(x, first, "MIN", "MAX");
    if (where < 0) {
      return;
    }
    Args args = x.args;
    long most = x.parser.number;
    for (int key = first + 1; key < where; key++) {
      long set = x.blocking.looksAt(key) ? x.use(key, SORTED_SET) : ABSENT;
      if (set == WRONG_TYPE) {
        return;
      }
      if (set != ABSENT) {
        long count = Math.min(most, x.keyspace.sortedSets().size(set));
        x.reply.array(2);
        x.result.key(key);
        x.reply.array((int) count);
        take(x, key, set, args.is(where, "MIN"), count, true);
        return;
      }
    }
    x.reply.nilArray();
    x.blocking.findNothing();
  }

  private static void randMember(Execution x) {
    Args args = x.args;
    if (args.count() == 1) {
      long set = x.use(0, SORTED_SET);
      if (set == ABSENT) {
        x.reply.nil();
      } else if (set != WRONG_TYPE) {
        pick(x, set, x.seed);
        x.result.member(x.keyspace.sortedSets());
      }
      return;
    }
    if (!x.parser.integer(1)) {
      return;
    }
    long count = x.parser.number;
    boolean withScores = args.count() == 3 && args.is(2, "WITHSCORES");
    if (count == Long.MIN_VALUE) {
      x.reply.error(Errors.LONG_RANGE);
    } else if (args.count() > 3 || args.count() == 3 && !withScores) {
      x.reply.error(Errors.SYNTAX);
    } else if (withScores && Math.abs(count) > Long.MAX_VALUE / 2) {
      x.reply.error("ERR value is out of range");
    } else {
      randMembers(x, count, withScores);
    }
  }

  private static void pick(Execution x, long set, long random) {
    SortedSets sets = x.keyspace.sortedSets();
    sets.seek(set, Math.unsignedMultiplyHigh(random, sets.size(set)));
  }

  private static void randMembers(Execution x, long count, boolean withScores) {
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    SortedSets sets = x.keyspace.sortedSets();
    long size = set == ABSENT || count == 0 ? 0 : sets.size(set);
    long wanted = size == 0 ? 0 : count < 0 ? -count : Math.min(count, size);
    if (!x.result.fitsElements(wanted)) {
      return;
    }
    boolean pairs = withScores && x.reply.resp3();
    x.reply.array((int) (withScores && !pairs ? 2 * wanted : wanted));
    BooleanSupplier writing =
        () -> withScores ? x.result.scored(sets, pairs) : x.result.member(sets);
    if (count < 0) {
      boolean more = true;
      for (long i = 0; i < wanted && more; i++) {
        pick(x, set, x.random(i));
        more = writing.getAsBoolean();
      }
    } else if (wanted > 0) {
      RandomElements.choose(members(x, set), size, wanted, x.seed, writing);
    }
  }

  private static RandomElements.Collection members(Execution x, long set) {
    SortedSets sets = x.keyspace.sortedSets();
    return new RandomElements.Collection() {
      @Override
      public void pick(long random) {
        SortedSetCommands.pick(x, set, random);
      }

      @Override
      public byte[] name() {
        byte[] name = new byte[sets.length()];
        sets.read(name, 0);
        return name;
      }

      @Override
      public void visit(BooleanSupplier visitor) {
        sets.visit(set, 0, member -> visitor.getAsBoolean());
      }
    };
  }

  private static void scan(Execution x) {
    SortedSets sets = x.keyspace.sortedSets();
    CollectionScan.run(
        x,
        SORTED_SET,
        (scan, set, cursor, count) ->
            sets.scan(
                set,
                cursor,
                count,
                member ->
                    scan.hasFailed()
                        || !matches(x, scan, member)
                        || (scan.namesOnly()
                            ? scan.wrote(1, x.result.member(member))
                            : scan.wrote(2, writeScanned(x, member)))));
  }

  /** The score is a string in both protocols. */
  private static boolean writeScanned(Execution x, SortedSets member) {
    double score = member.score();
    if (!x.result.member(member)) {
      return false;
    }
    x.reply.bulk(Doubles.text(score));
    return true;
  }

  private static boolean matches(Execution x, CollectionScan scan, SortedSets member) {
    if (!scan.hasPattern()) {
      return true;
    }
    byte[] name = x.scratch.bytes(member.length());
    member.read(name, 0);
    return scan.matches(name, member.length());
  }
}
