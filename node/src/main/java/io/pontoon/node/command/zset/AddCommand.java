package io.pontoon.node.command.zset;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.SortedSets;

/**
 * ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member [score member …]; ZINCRBY; and GEOADD key
 * [NX | XX] [CH] longitude latitude member [longitude latitude member …].
 */
final class AddCommand {
  private final Execution x;

  /** Whether places are added: their scores are told by two numbers. */
  private final boolean addsPlaces;

  /** How many arguments a member takes. */
  private final int step;

  private boolean onlyNew;
  private boolean onlyThere;
  private boolean onlyGreater;
  private boolean onlyLess;
  private boolean countsChanged;
  private boolean increments;

  private int added;
  private int updated;

  /** Whether the last member was added or kept its place among the options. */
  private boolean isProcessed;

  private double score;

  private AddCommand(Execution x, boolean addsPlaces, boolean increments) {
    this.x = x;
    this.addsPlaces = addsPlaces;
    this.step = addsPlaces ? 3 : 2;
    this.increments = increments;
  }

  static void run(Execution x, boolean increments) {
    run(new AddCommand(x, false, increments));
  }

  static void places(Execution x) {
    run(new AddCommand(x, true, false));
  }

  private static void run(AddCommand command) {
    int first = command.readOptions();
    if (first > 0) {
      command.add(first);
    }
  }

  /** Where the first score stands; 0 when the error is the reply. */
  private int readOptions() {
    Args args = x.args;
    int at = 1;
    while (at < args.count() && readOption(at)) {
      at++;
    }
    int rest = args.count() - at;
    String error = null;
    if (rest == 0 || rest % step != 0 || addsPlaces && onlyNew && onlyThere) {
      error = Errors.SYNTAX;
    } else if (onlyNew && onlyThere) {
      error = "ERR XX and NX options at the same time are not compatible";
    } else if ((onlyGreater || onlyLess) && onlyNew || onlyGreater && onlyLess) {
      error = "ERR GT, LT, and/or NX options at the same time are not compatible";
    } else if (increments && rest > 2) {
      error = "ERR INCR option supports a single increment-element pair";
    }
    if (error != null) {
      x.reply.error(error);
      return 0;
    }
    return readScores(at) ? at : 0;
  }

  private boolean readScores(int first) {
    Args args = x.args;
    double[] place = new double[2];
    x.scratch.forgetFound();
    for (int i = first; i < args.count(); i += step) {
      double read;
      if (!addsPlaces) {
        read = Doubles.parse(args.array(), args.offset(i), args.length(i));
      } else if (GeoCommands.readPlace(x, i, place)) {
        read = Geohash.of(place[0], place[1]);
      } else {
        return false;
      }
      if (Double.isNaN(read)) {
        x.reply.error(Errors.NOT_A_FLOAT);
        return false;
      }
      x.scratch.addFound(Double.doubleToLongBits(read));
    }
    return true;
  }

  private boolean readOption(int i) {
    Args args = x.args;
    if (args.is(i, "NX")) {
      onlyNew = true;
    } else if (args.is(i, "XX")) {
      onlyThere = true;
    } else if (args.is(i, "CH")) {
      countsChanged = true;
    } else if (addsPlaces) {
      return false;
    } else if (args.is(i, "GT")) {
      onlyGreater = true;
    } else if (args.is(i, "LT")) {
      onlyLess = true;
    } else if (args.is(i, "INCR")) {
      increments = true;
    } else {
      return false;
    }
    return true;
  }

  private void add(int first) {
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    for (int i = first; i < x.args.count(); i += step) {
      double given = Double.longBitsToDouble(x.scratch.found((i - first) / step));
      set = add(set, given, i + step - 1);
      if (Double.isNaN(score)) {
        x.reply.error("ERR resulting score is not a number (NaN)");
        return;
      }
    }
    if (added + updated > 0) {
      x.changes.changed(0);
      x.changes.event(increments ? "zincr" : "zadd", 0);
    }
    if (!increments) {
      x.reply.integer(countsChanged ? added + updated : added);
    } else if (isProcessed) {
      x.result.number(score);
    } else {
      x.reply.nil();
    }
  }

  private long add(long set, double given, int member) {
    Args args = x.args;
    SortedSets sets = x.keyspace.sortedSets();
    int offset = args.offset(member);
    int length = args.length(member);
    boolean there = set != ABSENT && sets.find(set, args.array(), offset, length);
    double before = there ? sets.score() : 0;
    score = there && increments ? before + given : given;
    isProcessed =
        there
            ? !onlyNew && !(onlyLess && score >= before) && !(onlyGreater && score <= before)
            : !onlyThere;
    if (!isProcessed || Double.isNaN(score) || there && score == before) {
      return set;
    }
    added += there ? 0 : 1;
    updated += there ? 1 : 0;
    if (set != ABSENT) {
      return sets.putAfterFind(set, score, args.array(), offset, length, x.seed + member);
    }
    long created = sets.create(args.array(), args.offset(0), args.length(0));
    return sets.put(created, score, args.array(), offset, length, x.seed + member);
  }
}
