package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GroupSettings;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.array.ArrayType;
import io.pontoon.node.command.dump.DumpCommand;
import io.pontoon.node.command.dump.RestoreCommand;
import io.pontoon.node.command.hash.FieldExpiryCommands;
import io.pontoon.node.command.hash.HashCommands;
import io.pontoon.node.command.internal.BlockingCommands;
import io.pontoon.node.command.internal.GatherCommands;
import io.pontoon.node.command.internal.MessageCommands;
import io.pontoon.node.command.internal.OutcomeCommands;
import io.pontoon.node.command.internal.PlannedCommands;
import io.pontoon.node.command.internal.PreparedTransactions;
import io.pontoon.node.command.internal.ScriptCommands;
import io.pontoon.node.command.internal.SessionCommands;
import io.pontoon.node.command.internal.StagingCommands;
import io.pontoon.node.command.internal.TransactionCommands;
import io.pontoon.node.command.internal.ValueCommands;
import io.pontoon.node.command.key.DamagedKeys;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.key.DatabaseCommands;
import io.pontoon.node.command.key.ExpiryCommands;
import io.pontoon.node.command.key.KeyCommands;
import io.pontoon.node.command.key.NameCommands;
import io.pontoon.node.command.key.ObjectCommands;
import io.pontoon.node.command.key.ScanCommands;
import io.pontoon.node.command.key.SlotCommands;
import io.pontoon.node.command.key.SortCommand;
import io.pontoon.node.command.list.ListCommands;
import io.pontoon.node.command.set.SetAlgebra;
import io.pontoon.node.command.set.SetCommands;
import io.pontoon.node.command.stream.StreamCommands;
import io.pontoon.node.command.stream.StreamReads;
import io.pontoon.node.command.string.BitCommands;
import io.pontoon.node.command.string.CounterCommands;
import io.pontoon.node.command.string.HyperLogLogCommands;
import io.pontoon.node.command.string.LcsCommand;
import io.pontoon.node.command.string.RangeCommands;
import io.pontoon.node.command.string.StringCommands;
import io.pontoon.node.command.zset.GeoCommands;
import io.pontoon.node.command.zset.SortedSetAlgebra;
import io.pontoon.node.command.zset.SortedSetCommands;
import io.pontoon.node.command.zset.SortedSetRanges;
import io.pontoon.node.transaction.Transactions;
import java.util.Arrays;

/**
 * Every row of the table that nodes carry out, bound to its function. Immutable, so one instance
 * serves all lanes.
 */
public final class Commands implements CommandRunner {
  private static final boolean CHECKS_ACCESS = Commands.class.desiredAssertionStatus();

  private final CommandFunction[] byId;
  private final BlockingCommands blocking;
  private final PreparedTransactions prepared;
  final ScriptCommands scripts;

  /**
   * Binds all functions.
   *
   * @throws IllegalStateException when rows and functions do not match one to one
   */
  public Commands(CommandTable table) {
    Binder binder = new Binder(table);
    StringCommands.bind(binder);
    RangeCommands.bind(binder);
    CounterCommands.bind(binder);
    LcsCommand.bind(binder);
    BitCommands.bind(binder);
    HyperLogLogCommands.bind(binder);
    HashCommands.bind(binder);
    FieldExpiryCommands.bind(binder);
    ListCommands.bind(binder);
    ArrayType.bind(binder);
    SetCommands.bind(binder);
    SetAlgebra.bind(binder);
    SortedSetCommands.bind(binder);
    SortedSetRanges.bind(binder);
    SortedSetAlgebra.bind(binder);
    GeoCommands.bind(binder);
    StreamCommands.bind(binder);
    StreamReads.bind(binder, table);
    DataTypes.modules().forEach(type -> type.bind(binder));
    KeyCommands.bind(binder);
    DatabaseCommands.bind(binder, table);
    SortCommand.bind(binder, table);
    NameCommands.bind(binder);
    ExpiryCommands.bind(binder);
    ScanCommands.bind(binder);
    ObjectCommands.bind(binder, table);
    binder.bind("dump", DumpCommand::run);
    binder.bind("restore", RestoreCommand::run);
    SlotCommands.bind(binder);
    GroupSettings.bind(binder, table);
    IndexDefinitions.bind(binder, table);
    Uploads.bind(binder, table);
    MessageCommands.bind(binder, table);
    GatherCommands.bind(binder, table, this);
    ValueCommands.bind(binder, table, this);
    StagingCommands.bind(binder, table, this);
    TransactionCommands transactions = TransactionCommands.bind(binder, table, this);
    scripts = ScriptCommands.bind(binder, table, this);
    prepared =
        PreparedTransactions.bind(
            binder, table, transactions, PlannedCommands.bind(binder, table, this), scripts);
    SessionCommands.bind(binder, table, this);
    OutcomeCommands.bind(binder, table);
    blocking = BlockingCommands.bind(binder, table, this);
    byId = binder.complete();
    AccessCheck check = new AccessCheck(table);
    Arrays.setAll(byId, id -> byId[id] == null ? null : wrapped(table.byId(id), byId[id], check));
  }

  private static CommandFunction wrapped(
      CommandSpec spec, CommandFunction function, AccessCheck check) {
    CommandFunction reporting =
        spec.isWrite() && spec.group().equals("stream")
            ? x -> {
              x.changes.mayChangeKeys();
              function.run(x);
            }
            : function;
    CommandFunction bounded =
        spec.isWrite() && DiskCheck.expands(spec)
            ? x -> x.settings().growth().run(x, reporting)
            : reporting;
    return CHECKS_ACCESS ? x -> check.run(x, bounded) : bounded;
  }

  /**
   * Carries out the command that {@code x} was told to {@linkplain Execution#begin begin}: exactly
   * one reply is written, and nothing is changed when that is an error, except that of {@link
   * DamagedKeys}. Never throws because of what the arguments hold.
   */
  @Override
  public void run(Execution x) {
    CommandSpec spec = x.spec();
    CommandFunction function = spec.id() < byId.length ? byId[spec.id()] : null;
    if (function == null) {
      x.reply.error("ERR " + spec.quoted() + " is not carried out by a node");
    } else if (!spec.accepts(x.args.count())) {
      x.reply.error(CommandErrors.wrongArity(spec));
    } else if (spec.isInternal()) {
      run(x, function);
    } else {
      int replyAt = x.reply.length();
      x.timer().beforeCall();
      runCounted(x, spec, function);
      x.timer().afterCall(spec, x.args, x.hasErrorAt(replyAt));
      if (spec.isWrite()) {
        x.keyspace.relieve();
      }
    }
  }

  /**
   * Adds the command's work. What it did in the store counts only if all replicas did the same, or
   * if the count decides nothing. Entries before cluster version 9 count only the touched bytes and
   * examined elements of commands that Redis does not call fast.
   */
  private static void runCounted(Execution x, CommandSpec spec, CommandFunction function) {
    long touched = x.keyspace.traffic().touched();
    long lookedAt = x.lookedAt();
    long spent = x.keyspace.effort().spent();
    long steps = Work.of(x.args);
    int replied = x.reply.length();
    x.keyspace.effort().report(steps);
    run(x, function);
    boolean isShared = spec.hasKeys() && x.result.isAlike();
    long stored =
        isShared ? Work.of(x.keyspace.traffic().touched() - touched, x.lookedAt() - lookedAt) : 0;
    if (spec.has(CommandSpec.Flag.FAST)) {
      steps += stored;
    } else {
      x.work().add(stored);
    }
    if (isShared || x.isReadOnItsOwn()) {
      steps += x.keyspace.effort().spent() - spent + Work.of(x.reply.length() - replied, 0);
    }
    if (x.settings().countsAllWork()) {
      x.work().addExcess(steps);
    }
  }

  private static void run(Execution x, CommandFunction function) {
    CallRecorder recorder = x.recorder();
    if (recorder == null) {
      execute(x, function);
      return;
    }
    int replyAt = x.reply.length();
    recorder.beforeCall(x);
    execute(x, function);
    recorder.afterCall(x, replyAt);
  }

  private static void execute(Execution x, CommandFunction function) {
    try {
      if (x.changes.eventClasses() != 0) {
        KeyspaceEvents.run(x, function);
      } else {
        function.run(x);
      }
    } catch (RuntimeException thrown) {
      DamagedKeys.reply(x, thrown);
    }
  }

  /**
   * After a command: carries out those that have waited for keys that it has changed. Their replies
   * are in {@link BlockedCommands#takeReplied}; that of {@code x} is overwritten.
   */
  public void wake(Execution x) {
    blocking.wake(x);
  }

  /** Commits this group's part of a transaction, if it has one still. */
  public void commit(Execution x, Transactions.Id id) {
    prepared.commit(x, id);
  }

  /** The transaction will not be carried out: its keys are free again. */
  public void giveUp(Execution x, Transactions.Id id) {
    PreparedTransactions.giveUp(x, id, false);
  }

  /** See {@link PreparedTransactions#rehearse}. */
  void rehearse(Execution x, Transactions.Part part) {
    prepared.rehearse(x, part);
  }
}
