package io.pontoon.node.command.internal;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Trial;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.RecentExpiries;
import io.pontoon.node.transaction.Transactions;

/**
 * Commands that a router has planned by trial runs, as it does for scripts over several groups.
 * They run with the time and the seeds of their {@link Conditions}: in each trial, when their part
 * is prepared, and when it is committed. So the same data gives the same replies, and a different
 * reply shows that the plan is stale.
 *
 * <p>Immutable, so one instance serves all lanes.
 */
public final class PlannedCommands {
  /** The undo journal of a flush holds a copy of all keys on the heap. */
  private static final long FLUSHED_BYTES_MAX = 32 << 20;

  /** Memory is checked between entries, and one that exhausts it would do so at every restart. */
  private static final long GROWTH_MAX = 1 << 30;

  /** A trial ends early once the replies that it returns are longer. */
  private static final int RETURNED_BYTES_MAX = 4 << 20;

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private PlannedCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static PlannedCommands bind(Binder binder, CommandTable table, CommandRunner commands) {
    PlannedCommands functions = new PlannedCommands(table, commands);
    binder.bind(table.internal("trial"), functions::trial);
    binder.bind(table.internal("conditions"), x -> x.reply.error(Errors.SYNTAX));
    return functions;
  }

  private Conditions conditions(Execution x) {
    Args into = x.nested().args;
    read(x.args, compound.firstCommand(x.args), into);
    return new Conditions(into);
  }

  private static void read(Args args, int i, Args into) {
    CommandCodec.readArgs(args.array(), args.offset(i), args.offset(i) + args.length(i), into);
  }

  /**
   * Replies with the time of the commands, how far Unix time is ahead, the replies that are {@link
   * Conditions#RETURNED}, and the last command's.
   */
  private void trial(Execution x) {
    for (int i = compound.firstCommand(x.args); i < x.args.count(); i++) {
      CommandSpec spec = compound.command(x.args, i);
      boolean swapsInPlace = spec.across() == Across.SWAP && x.settings().extendedCommands();
      boolean changesEachKey = spec.isWrite() && !spec.hasKeys() && !swapsInPlace;
      if (changesEachKey && x.keyspace.memory().usedBytes() > FLUSHED_BYTES_MAX) {
        x.reply.error(CommandErrors.largeFlush(spec));
        return;
      }
    }
    long time = conditions(x).time(x.now, x.unixAhead());
    if (wasRemovedSince(x, time)) {
      x.reply.integer(Conditions.EXPIRED);
      return;
    }
    int begin = x.reply.length();
    x.reply.array(3);
    x.reply.integer(time);
    x.reply.integer(x.unixAhead());
    if (tryAll(x, begin)) {
      x.result.fits(0);
    }
    if (x.transactions.isStrict()) {
      // The plan's clock offset must not reach later writes: another replica may skip the trial.
      x.unixAhead(x.unixAhead());
    }
  }

  /** Whether a key of a trial is gone, or lacks fields, that the commands should still see. */
  private boolean wasRemovedSince(Execution x, long time) {
    RecentExpiries expiries = x.transactions.recentExpiries();
    Args args = x.args;
    for (int i = compound.firstCommand(args) - 1; i >= 2 && expiries.hasAnySince(time); i--) {
      if (expiries.mayHaveExpiredSince(args.array(), args.offset(i), args.length(i), time)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a part may be granted, since its conditions hold. If not, the reply is an error, or the
   * index of the first command whose reply has changed.
   *
   * @param held keys that the transaction has held since before its trials; null for none
   */
  boolean validate(Execution x, Transactions.Id id, LockRequest held) {
    int begin = x.reply.length();
    if (isExpired(x, held)) {
      return false;
    }
    x.settings().useThoseOf(id);
    int events = x.events.mark();
    boolean returnsReplies = isLockedTrial(x);
    if (returnsReplies) {
      x.reply.array(x.args.count() - compound.firstCommand(x.args) - 1);
    }
    x.events.invalidateInTrial(true);
    boolean hold = tryAll(x, begin);
    x.events.invalidateInTrial(false);
    x.settings().useNewest();
    if (!hold) {
      x.events.rollBack(events);
    } else if (!returnsReplies) {
      x.reply.truncate(begin);
      x.reply.array(0);
    }
    return hold;
  }

  /** Whether the current command is a part that locks its keys and returns all its replies. */
  private boolean isLockedTrial(Execution x) {
    return compound.isPart(x.spec())
        && x.settings().entryVersion() >= ClusterVersion.LOCKED_TRIALS
        && PartHeader.has(x.args, PartHeader.HOLDS)
        && !PartHeader.has(x.args, PartHeader.IN_PLACE)
        && compound.firstCommand(x.args) + 1 < x.args.count()
        && conditions(x).isReturned(0);
  }

  /** Whether the plan is stale because a key has expired; the reply then says so. */
  boolean isExpired(Execution x, LockRequest held) {
    boolean isExpired = hasExpired(x, conditions(x).time(x.now, x.unixAhead()), held);
    if (isExpired) {
      x.reply.integer(Conditions.EXPIRED);
    }
    return isExpired;
  }

  /** Runs the commands of an {@link OpenTransaction}, and replies as {@link #validate} does. */
  void execute(Execution x) {
    int begin = x.reply.length();
    if (runAll(x, begin)) {
      x.reply.truncate(begin);
      x.reply.array(0);
    }
  }

  /** Whether others may have been told of another expiry than the commands will see. */
  private boolean hasExpired(Execution x, long time, LockRequest held) {
    if (time >= x.now) {
      return time > x.now; // by the clock of an earlier leader
    }
    if (held != null && held.isEverything()) {
      return false;
    }
    Args args = x.args;
    for (int i = compound.firstCommand(args) - 1; i >= 2; i--) {
      long entry = x.keyspace.find(args.array(), args.offset(i), args.length(i), time);
      long due = entry == Keyspace.ABSENT ? Keyspace.NO_EXPIRY : x.keyspace.expiry().dueAt(entry);
      if (due != Keyspace.NO_EXPIRY
          && due < x.now
          && !x.transactions.locks().isHeldToo(args.array(), args.offset(i), args.length(i))
          && (held == null || !held.covers(args.array(), args.offset(i), args.length(i)))) {
        return true;
      }
    }
    return false;
  }

  /** As {@link #runAll}, and undoes them. */
  private boolean tryAll(Execution x, int begin) {
    x.keyspace.journals().begin();
    x.changes.beginTrial();
    x.nested().trial(new Trial(compound, x.args));
    x.settings().growth().beginTrial(x);
    try {
      boolean hold = runAll(x, begin);
      x.nested().trial(null);
      x.keyspace.journals().undo();
      return hold;
    } finally {
      x.settings().growth().end();
    }
  }

  /** Runs the commands. A failed condition replaces the reply from {@code begin} on. */
  private boolean runAll(Execution x, int begin) {
    boolean returnsAll = isLockedTrial(x);
    int most = returnsAll ? Integer.MAX_VALUE : RETURNED_BYTES_MAX;
    Conditions conditions = conditions(x);
    int first = compound.firstCommand(x.args) + 1;
    int at = x.reply.length();
    boolean hold = true;
    long grown = 0;
    for (int i = first; hold && i < x.args.count() && at - begin <= most; i++) {
      x.reply.truncate(at);
      long before = x.keyspace.traffic().grown();
      run(x, conditions, i, i - first, returnsAll);
      grown += x.nested().spec().hasKeys() ? x.keyspace.traffic().grown() - before : 0;
      if (grown > GROWTH_MAX) {
        x.result.fail(CommandErrors.SCRIPT_WRITES);
        hold = false;
      } else if (!x.settings().growth().mayAdd(x, 0)) {
        hold = false;
      } else if (isStale(x, conditions, i - first, at)) {
        x.reply.truncate(begin);
        x.reply.integer(i - first);
        hold = false;
      } else {
        hold = x.mayLookAt(0);
        boolean isReturned = returnsAll || conditions.isReturned(i - first) && !x.spec().isWrite();
        at = isReturned ? x.reply.length() : at;
      }
    }
    return hold;
  }

  /**
   * Whether the reply at {@code at} breaks its condition. A reply that differs between replicas is
   * not compared, but all of them agree that it is not the nil of a missing key.
   */
  private static boolean isStale(Execution x, Conditions conditions, int index, int at) {
    if (x.nested().result.isAlike()) {
      return !conditions.allows(index, x.reply.array(), at, x.reply.length() - at);
    }
    return x.settings().entryVersion() >= ClusterVersion.VALIDATED_NILS
        && x.nested().spec().hasKeys()
        && conditions.requiresNil(index);
  }

  /** Runs the commands of a granted part for good. */
  void commit(Execution x, Transactions.Id id) {
    x.settings().useThoseOf(id);
    Conditions conditions = conditions(x);
    int first = compound.firstCommand(x.args) + 1;
    int begin = x.reply.length();
    for (int i = first; i < x.args.count(); i++) {
      run(x, conditions, i, i - first, false);
      x.reply.truncate(begin);
    }
    x.settings().useNewest();
    x.reply.array(0);
  }

  /** {@code isKept}: whether the reply becomes a part of one that the group must store. */
  private void run(Execution x, Conditions conditions, int argument, int index, boolean isKept) {
    Execution each = x.nested();
    int flags = CommandCodec.flags(x.args.array(), x.args.offset(argument));

    read(x.args, argument, each.args);
    each.database(flags >>> CommandCodec.DATABASE_SHIFT);
    each.beginCall(
        x,
        compound.command(x.args, argument),
        conditions.time(x.now, x.unixAhead()),
        conditions.seed(index));
    each.unixAhead(conditions.unixAhead(x.unixAhead()));
    each.script.markPlanned();
    if (isKept) {
      each.result.beginWithin(x.result);
    }
    boolean resp3 = x.reply.resp3();
    x.reply.protocol((flags & CommandCodec.RESP3) != 0);
    commands.run(each);
    x.reply.protocol(resp3);
    x.endCall(each);
    if (isKept) {
      x.result.endWithin(each.result);
    }
  }
}
