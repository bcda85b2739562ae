package io.pontoon.node.replica.machine;

import static io.pontoon.node.replica.machine.KeyspaceStateMachine.mix;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Outcome;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.BatchOutcomes;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.LargeCommand;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.command.internal.LockedKeys;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.batch.BatchCheck;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.ExecutionTimer;
import io.pontoon.node.replica.batch.InlineReplies;
import io.pontoon.node.replica.batch.LateReplies;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.batch.NoticeSender;
import io.pontoon.node.replica.batch.Replies;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.store.KeyPrefetch;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes batches of commands on a data group's state, and collects their replies. {@link #apply}
 * executes a batch from the log, and {@link #read} a batch of plain reads; each has its own loop.
 * Owned by the replica's lane.
 */
@NullMarked
final class BatchExecutor {
  private static final int REPLY_BYTES = 2 << 10;
  private static final int REPLY_KEEP_MAX = 1 << 20;

  /** Once a batch's stored replies exceed this size, its deferrable commands are deferred. */
  private static final int KEPT_REPLIES_SOFT_MAX = 4 << 20;

  /**
   * The command size that a lane announces to its peers while it executes many slow commands. Peers
   * derive the length of the lane's pause from the announced size. This size means a pause of two
   * seconds.
   */
  private static final int SLOW_BATCH_BYTES = 4 << 20;

  /**
   * The largest command size that is announced to peers for a slow command. A larger size would
   * count as a very large command, which only one lane at a time may run.
   */
  private static final int SLOW_BYTES_MAX = 15 << 20;

  private static final int STEPS_PER_ANNOUNCED_BYTE = 10;

  /**
   * Once the replies of a batch of reads exceed this size, the router must resend the remaining
   * reads. This limits the memory held for a client that does not read its replies, and the time by
   * which copying delays heartbeats.
   */
  private static final int READ_REPLIES_SOFT_MAX = 1 << 20;

  /** The number of bytes of a batch of plain reads that are hashed into its seed. */
  private static final int READ_SEED_BYTES = 64;

  private static final String GIVEN_UP =
      "TRYAGAIN CLIENT OUTCOME already reported this command as not executed";

  /**
   * The error for a batch that arrives after CLIENT OUTCOME has reported it as not executed, in
   * entries of cluster version 5. The text must not change, because stored replies are part of the
   * checksum.
   */
  private static final String GIVEN_UP_VERSION_5 =
      "TRYAGAIN the command came after a client was told that it never would; not executed";

  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  final EventBuffer events;
  final NoticeSender notices;
  final LateReplies lateReplies;
  final LongReplies longReplies = new LongReplies();
  final ScriptEffects effects = new ScriptEffects();
  final RunState runs;

  private final CommandTable table;
  private final Commands commands;
  private final Limits limits;
  private final KeyspaceState state;
  private final Keyspace keyspace;
  private final Sessions sessions;
  private final SlotStateMachine slots;
  private final BlockedCommands blocked;
  private final Transactions transactions;
  private final CompoundCommand compound;
  private final LockedKeys lockedKeys;
  private final LargeCommand large;
  private final BatchPrefetch prefetch;
  private final Predecessors predecessors;
  private final Replies replies = new Replies();
  private final ReplyAccounting accounting;
  private final ApplyBudget budget = new ApplyBudget();
  private final BatchOutcomes outcomes = new SessionOutcomes();
  private final CommandRunner resumed = this::runResumed;
  private final Runnable wakeBlocked = this::wakeBlocked;
  private ExecutionTimer timer = ExecutionTimer.disabled();

  /** The execution time of the last command that was resumed after waiting for a lock. */
  private long resumedNanos;

  private @Nullable CallRecorder recorder;
  private RespWriter reply;
  private Execution execution;

  /**
   * Whether an order-sensitive command was redirected, so that all later commands must be
   * redirected too.
   */
  private boolean redirected;

  /** The epoch of the map that was used to route the current batch. */
  private long epoch;

  /** Whether the current batch may hold the writes of a fenced import. */
  private boolean isFenced;

  /** Whether slots may have moved since {@link #epoch}. */
  private boolean checksSlots;

  /** Whether the current batch waits for keys that transactions have locked. */
  private boolean respectsLocks;

  /** The session and number of the current batch; 0 for plain reads. */
  private long session;

  private long seq;

  /**
   * The random seed of the current plain reads, which have no log entry to supply one. Not
   * replicated.
   */
  private long readSeed;

  /**
   * The random seed of the last applied batch. It is mixed into the seed of plain reads, so that
   * different groups make different random choices.
   */
  private long entrySeed;

  /** {@link BatchOrigin#since} of the current batch. */
  private long since = -1;

  /** {@link BatchOrigin#strong} of the current batch. */
  private boolean strong;

  /** The replica's applied index when the current plain reads are served. */
  private long applied;

  /** Whether only the leader could serve the current batch. */
  private boolean asLeader;

  /** The index of the current entry. */
  private long entry;

  /** Answers queries about batch outcomes from this group's sessions. */
  private final class SessionOutcomes implements BatchOutcomes {
    @Override
    public Answer ask(long id, long batch, int place, long known) {
      Outcome outcome = sessions.ask(id, batch, known, state.stamp, entry);
      Sessions.Recorded recorded = outcome == Outcome.DONE ? sessions.recorded(id, batch) : null;
      byte[] kept = recorded == null ? null : Replies.one(recorded, place);
      if (recorded == null) {
        return new Answer(outcome);
      } else if (kept == null || Signal.of(kept) instanceof Signal.InPieces) {
        return new Answer(outcome, null, recorded.alike(), 0);
      }
      int share = Math.max(0, recorded.charge()) / recorded.count();
      return new Answer(outcome, kept, recorded.alike(), share);
    }

    @Override
    public void keep(long id, long batch) {
      sessions.keep(id, batch, state.stamp);
    }
  }

  BatchExecutor(CommandTable table, Commands commands, Limits limits, KeyspaceState state) {
    this.table = table;
    this.commands = commands;
    this.limits = limits;
    this.state = state;
    this.keyspace = state.keyspace;
    this.sessions = state.sessions;
    this.slots = state.slots;
    this.blocked = state.blocked;
    this.transactions = state.transactions;
    this.compound = new CompoundCommand(table);
    this.lockedKeys = new LockedKeys(table);
    this.prefetch = new BatchPrefetch(table, keyspace);
    this.predecessors = new Predecessors(sessions);
    this.large = new LargeCommand(table, state.uploads);
    this.lateReplies = new LateReplies(blocked);
    this.runs = new RunState(table, transactions, blocked, keyspace, state.sessions, lateReplies);
    this.events = new EventBuffer(state.mailboxes, slots.table()::movesEpoch);
    this.notices = new NoticeSender(events);
    this.accounting = new ReplyAccounting(replies, longReplies, state);
    freshReply();
  }

  /**
   * Replaces the reply buffer and the execution context, which gets the group's current size
   * limits.
   */
  void freshReply() {
    reply = new RespWriter(REPLY_BYTES);
    Limits current = limits.with(state.uploads.limits());
    execution = new Execution(keyspace, reply, current, state.watches, blocked, transactions);
    accounting.use(execution);
    execution.large(large);
    execution.recordWith(recorder);
    execution.timeInnerCommands(timer);
    execution.outcomes(outcomes);
    execution.settings(state.settings);
    execution.events(events);
    execution.script.sources(state.scripts);
    execution.script.clock(state.scriptClock);
    execution.script.slots(slots.table());
    execution.script.effects(effects);
  }

  /** By how many bytes the buffers for commands and replies have grown. */
  long bufferBytes() {
    return executionBytes() + replies.grownBytes() + notices.grownBytes() + effects.grownBytes();
  }

  private long executionBytes() {
    return execution.scratchBytes() + reply.array().length - REPLY_BYTES;
  }

  /** Frees the grown buffers. Call it only between batches. */
  void shrinkBuffers() {
    replies.shrink();
    notices.shrink();
    effects.shrink();
    if (executionBytes() > 0) {
      freshReply();
    }
  }

  /** The execution context, which is valid until the next batch or the end of the entry. */
  Execution execution() {
    return execution;
  }

  void beginCycle(long now) {
    longReplies.time(now);
    budget.beginCycle(now);
  }

  void beginEntry(long index, int bytes) {
    large.announce(bytes);
    since = -1;
    strong = false;
    entry = index;
    budget.beginEntry();
  }

  /** See {@link StateMachine#beforeLongWork}. */
  void beforeLongWork(LongConsumer listener, LongSupplier monotonicNanos) {
    budget.clock(monotonicNanos);
    large.beforeLongWork(listener);
    keyspace.effort().onProgress(this::progress);
    keyspace.effort().onAnnouncement(this::announce);
  }

  /** See {@link StateMachine#timeWith}. */
  void timeWith(ExecutionTimer laneTimer) {
    timer = laneTimer;
    freshReply();
  }

  private void progress(long steps) {
    if (budget.progress(steps)) {
      announce(steps);
    }
  }

  private void announce(long steps) {
    large.announce(Math.clamp(steps / STEPS_PER_ANNOUNCED_BYTE, SLOW_BATCH_BYTES, SLOW_BYTES_MAX));
  }

  /** Called after an entry or a batch of reads. */
  void end() {
    Tiering tiering = keyspace.tiering();
    if (tiering != null) {
      keyspace.relieve();
      tiering.values().nextCycle();
    }
    execution.forgetArguments();
    budget.end();
  }

  /** Releases the heap that large commands and replies have used. */
  void endLarge() {
    large.end(execution);
    if (large.announceEnd() || reply.array().length > REPLY_KEEP_MAX) {
      freshReply();
    }
  }

  /**
   * Commits or aborts a transaction whose router did not finish it, according to the outcome that
   * the leader has logged.
   */
  void endTransaction(ByteBuffer end, long seed) {
    Transactions.Id id = TransactionEnd.id(end);
    reply.truncate(0);
    execution.at(state.stamp, seed);
    switch (TransactionEnd.how(end)) {
      case TransactionEnd.COMMIT -> {
        commands.commit(execution, id);
        noteAllChanged();
      }
      case TransactionEnd.ABORT -> commands.giveUp(execution, id);
      case TransactionEnd.FORGET -> transactions.forget(id);
      default -> {
        if (transactions.state(id) == null) {
          commands.giveUp(execution, id);
        }
      }
    }
    wake(seed);
    resumeLockWaiters(state.stamp, seed);
  }

  /** Executes blocked commands whose keys have changed. */
  void wake(long seed) {
    if (blocked.hasChanged()) {
      execution.at(state.stamp, seed);
      commands.wake(execution);
    }
  }

  /**
   * Applies the reader's current section. {@code batchOrigin} is null if no router is waiting on
   * this replica.
   */
  void apply(LogPayload.Reader reader, int section, @Nullable BatchOrigin batchOrigin) {
    entrySeed = reader.seed();
    boolean inSession = reader.seq() != 0;
    if (inSession) {
      Status status = sessions.check(reader.session(), reader.seq(), reader.acked());
      if (status != Status.OK) {
        reply(batchOrigin, status);
        return;
      }
      if (sessions.applied(reader.session(), reader.seq())) {
        resendReplies(reader, batchOrigin);
        return;
      }
    } else if (batchOrigin == null) {
      return; // these reads were logged only for ordering, and no router awaits them here
    }
    redirected = inSession && sessions.isRedirected(reader.session());
    epoch = reader.epoch();
    isFenced = state.settings.isFenced(reader.standbyStamp());
    session = inSession ? reader.session() : 0;
    seq = reader.seq();
    asLeader = batchOrigin != null;
    accounting.beginBatch(batchOrigin != null, inSession ? sessions.room() : 0);
    // A strong read that was moved into the log executes before the entry's writes. It could miss a
    // reserved write to its keys, so it must still wait for such writes.
    strong = !inSession && batchOrigin != null && batchOrigin.strong();
    applied = entry - 1;
    timer.beginBatch(batchOrigin != null);
    if (inSession && sessions.isGivenUp(session, seq)) {
      rejectGivenUp(reader.commands().count());
    } else {
      applyCommands(reader.commands(), mix(reader.seed() + section), reader.overMemory());
    }
    if (inSession) {
      sessions.record(
          reader.session(), reader.acked(), accounting.recorded(reader.seq()), state.stamp, entry);
      if (redirected) {
        sessions.redirect(reader.session());
      }
    }
    timer.endBatch(replies);
    events.post(state.stamp);
    notices.send(batchOrigin);
    lateReplies.heard(batchOrigin, state.stamp);
    if (batchOrigin != null) {
      batchOrigin.reply(InlineReplies.of(replies, batchOrigin, longReplies));
    }
  }

  /** Rejects a batch that CLIENT OUTCOME reported as not executed before the batch arrived. */
  private void rejectGivenUp(int commands) {
    reply.truncate(0);
    reply.error(state.settings.extendedCommands() ? GIVEN_UP : GIVEN_UP_VERSION_5);
    for (int i = 0; i < commands; i++) {
      replies.add(reply);
    }
  }

  private static void reply(@Nullable BatchOrigin batchOrigin, Status status) {
    if (batchOrigin != null) {
      batchOrigin.reply(status, 0);
    }
  }

  private void resendReplies(LogPayload.Reader reader, @Nullable BatchOrigin batchOrigin) {
    if (batchOrigin != null) {
      Sessions.Recorded recorded = sessions.recorded(reader.session(), reader.seq());
      if (recorded == null) {
        batchOrigin.reply(Status.NO_SESSION, 0);
      } else {
        replies.restore(recorded);
        batchOrigin.reply(InlineReplies.of(replies, batchOrigin, longReplies));
      }
    }
  }

  /** Executes a batch from the log. Every command gets a reply. */
  private void applyCommands(EncodedCommands batch, long seed, boolean overMemory) {
    long now = state.stamp;
    beginBatch(true);
    byte[] bytes = batch.bytes();
    int at = batch.from();
    boolean stopped = true; // FOLLOWS on the first command is never satisfied
    for (int i = 0; i < batch.count(); i++) {
      if (i % KeyPrefetch.KEYS_MAX == 0) {
        prefetch.run(batch, at, i, false, execution.args());
      }
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      int flags = CommandCodec.flags(bytes, at);
      int runFlags = CommandCodec.runFlags(bytes, at);
      int began = at;
      at = beginCommand(spec, flags, batch, at);
      if (large.isReference(spec) && !redirected && session != 0) {
        runUpload(flags, now, commandSeed(seed, i), overMemory, i);
        stopped = true;
        continue;
      }
      int follows = 0;
      if (spec.id() == Predecessor.ROW.id()) {
        stopped = !predecessors.wasExecuted(session, Predecessor.read(execution.args()));
        follows = CommandCodec.FOLLOWS; // At the head of a reserved run it lacks this flag.
      }
      accounting.note(spec);
      stopped =
          isDeferred(runFlags, budget.isSpent(spec))
              || isHeldBack(spec, flags, runFlags | follows, stopped, now, i);
      if (stopped) {
        skip();
        continue;
      }
      execution.database(flags >>> CommandCodec.DATABASE_SHIFT);
      execute(spec, at - began, now, commandSeed(seed, i), overMemory);
      // Only a refused write stops later commands, because replicas may differ on a read's reply.
      stopped =
          spec.isWrite() && Predecessors.isRefusal(Signal.of(reply.array(), 0, reply.length()));
      afterCommand(now, seed + i);
    }
    predecessors.endBatch();
    prefetch.end();
    endLarge();
  }

  /**
   * Executes a batch of plain reads. It stops early when its time or its room for replies is used
   * up, and the router then sends the remaining reads again.
   *
   * @param locks whether the reads wait for keys that transactions have locked
   */
  private void serveReads(EncodedCommands batch, long now, boolean locks) {
    beginBatch(locks);
    byte[] bytes = batch.bytes();
    int at = batch.from();
    boolean stopped = true; // FOLLOWS on the first command is never satisfied
    for (int i = 0; i < batch.count() && replies.length() < READ_REPLIES_SOFT_MAX; i++) {
      if (i % KeyPrefetch.KEYS_MAX == 0) {
        prefetch.run(batch, at, i, true, execution.args());
      }
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      int flags = CommandCodec.flags(bytes, at);
      int runFlags = CommandCodec.runFlags(bytes, at);
      int began = at;
      at = beginCommand(spec, flags, batch, at);
      accounting.note(spec);
      boolean isSpent = budget.isSpent(spec);
      if (isSpent && runFlags == 0) {
        events.endCommand();
        break;
      }
      stopped = isDeferred(runFlags, isSpent) || isHeldBack(spec, flags, runFlags, stopped, now, i);
      if (stopped) {
        skip();
      } else {
        execution.database(flags >>> CommandCodec.DATABASE_SHIFT);
        execution.slicing(slicing(flags, runFlags));
        execute(spec, at - began, now, mix(steppedSeed(readSeed, i)), false);
        execution.slicing(Execution.Slicing.NONE);
        wakeIfChanged();
      }
    }
    prefetch.end();
    endLarge();
  }

  private void beginBatch(boolean locks) {
    execution.beginBatch();
    budget.beginBatch(session != 0);
    checksSlots = slots.table().mustCheck(epoch);
    respectsLocks = locks;
  }

  /** Decodes the command at this offset, and returns the offset of the next one. */
  private int beginCommand(CommandSpec spec, int flags, EncodedCommands batch, int at) {
    timer.beforeCommand(spec);
    events.beginCommand();
    keyspace.use().ignores(CommandCodec.isNoTouch(batch.bytes(), at));
    reply.truncate(0);
    reply.protocol((flags & CommandCodec.RESP3) != 0);
    return CommandCodec.readArgs(batch.bytes(), at, batch.to(), execution.args());
  }

  /**
   * Whether the current command cannot be executed here and now; if so, writes the signal that says
   * why. {@code stopped} is true if the command before it was not executed.
   */
  private boolean isHeldBack(
      CommandSpec spec, int flags, int runFlags, boolean stopped, long now, int place) {
    return (runFlags & CommandCodec.NO_WAIT) != 0
        ? isNotTried(spec, flags, runFlags, stopped, now)
        : isRedirectedIfStale(spec, flags, redirected || checksSlots)
            || (respectsLocks
                && (waitsForLocks(spec, flags, now, place) || waitsForReservation(spec, flags)));
  }

  private static Execution.Slicing slicing(int flags, int runFlags) {
    if ((flags & CommandCodec.SLICED) == 0) {
      return Execution.Slicing.NONE;
    }
    return runFlags == 0 ? Execution.Slicing.LATER : Execution.Slicing.FIRST;
  }

  /**
   * The random seed of the command at this position in a batch. From cluster version 10 on, the
   * seed is hashed. Older entries only add the increment of {@code SplittableRandom} once per
   * position. Neighboring commands in those entries draw the same random numbers, shifted by one.
   */
  private long commandSeed(long batchSeed, int place) {
    long stepped = steppedSeed(batchSeed, place);
    return session == 0 || state.settings.followsVersion10() ? mix(stepped) : stepped;
  }

  private static long steppedSeed(long batchSeed, int place) {
    return batchSeed + place * 0x9e3779b97f4a7c15L;
  }

  /** See {@link StateMachine#expectReads}. */
  void expectReads(EncodedCommands reads) {
    prefetch.expect(reads);
  }

  private void wakeBlocked() {
    commands.wake(execution);
  }

  private void wakeIfChanged() {
    if (blocked.hasChanged()) {
      timer.apart(wakeBlocked);
    }
  }

  private void afterCommand(long now, long seed) {
    wakeIfChanged();
    if (session != 0) { // Logged reads run on only one replica, so they release no locks.
      resumeLockWaiters(now, seed);
    }
  }

  /**
   * Executes the uploaded command that the current one refers to, as if it were in the batch
   * itself.
   */
  private void runUpload(int flags, long now, long seed, boolean overMemory, int place) {
    long batchEpoch = epoch;
    epoch = Math.min(epoch, LargeCommand.epoch(execution.args()));
    CommandSpec spec = large.begin(execution, flags);
    boolean stopped =
        spec == null
            || isRedirectedIfStale(
                spec, flags | CommandCodec.ORDERED_READ, slots.table().mustCheck(epoch))
            || waitsForLocks(spec, flags, now, place);
    epoch = batchEpoch;
    if (spec == null || stopped) {
      skip();
    } else {
      accounting.note(spec);
      execution.database(flags >>> CommandCodec.DATABASE_SHIFT);
      execute(spec, 0, now, seed, overMemory);
      large.end(execution); // a stored value must stop sharing memory with its upload
      afterCommand(now, seed);
    }
  }

  /** Adds the reply that says why the current command is not executed. */
  private void skip() {
    events.endCommand();
    replies.add(reply);
    timer.afterCommand(0);
  }

  /** Executes the current command and adds its reply. {@code bytes} is its encoded size. */
  private void execute(CommandSpec spec, int bytes, long now, long seed, boolean overMemory) {
    boolean changed = since >= 0 && runs.isChanged(spec, execution.args(), since, applied);
    long steps = 0;
    if (isFenced && spec.isWrite() && (!spec.isInternal() || spec.has(CommandSpec.Flag.DENYOOM))) {
      execution.beginRefused(spec, now, seed); // The other internal writes only finish work.
      reply.error(Standby.FENCED);
    } else if ((overMemory
            && BatchCheck.grows(compound, spec, execution.args())
            && !ScriptRequest.is(spec))
        || DiskCheck.exceedsMemory(execution, spec, execution.args())) {
      execution.beginRefused(spec, now, seed);
      reply.error(outOfMemory(spec));
    } else if (DiskCheck.refuses(execution, spec, execution.args())) {
      execution.beginRefused(spec, now, seed);
      reply.error(DiskEffect.DISK_FULL);
    } else if (!accounting.hasRoom(spec)) {
      execution.beginRefused(spec, now, seed);
      reply.error(ReplyAccounting.TOO_MUCH);
    } else {
      if (budget.beginCommand(spec)) {
        large.announce(SLOW_BATCH_BYTES);
      }
      execution.begin(spec, now, seed);
      accounting.beforeCommand();
      if (spec.isWrite()) {
        execution.script.overMemory(overMemory);
        execution.script.inReservedRun(budget.isInReservedRun());
      }
      steps = execution.work().steps();
      slots.traffic().begin(spec, execution.args(), keyspace.rules(), asLeader);
      commands.run(execution);
      steps = execution.work().steps() - steps;
      slots.traffic().end(bytes + reply.length(), steps);
      budget.spend(spec, bytes, spec.isWrite() ? steps : 0, state.settings.countsAllWork());
      noteAllChanged();
      accounting.afterCommand();
    }
    events.endCommand();
    long work = bytes + reply.length() + steps;
    // An expired key counts as changed, even if no entry has removed it yet.
    accounting.add(
        spec, changed || (since >= 0 && keyspace.expiry().expirySeen() != Long.MIN_VALUE));
    timer.afterCommand(work);
  }

  /**
   * Whether the current command may have been routed by an older cluster map than the rest of its
   * batch. The router routes all parts of a transaction when the transaction begins, but sends some
   * parts several rounds later.
   */
  private boolean isRoutedEarlier(CommandSpec spec) {
    return (compound.isPart(spec) && !compound.isOfAllKeys(spec, execution.args()))
        || spec.id() == compound.trial().id();
  }

  /**
   * Like {@link #isRedirected}, but checks only if the batch or the command may have been routed by
   * an old map.
   */
  private boolean isRedirectedIfStale(CommandSpec spec, int flags, boolean mayBeStale) {
    return (mayBeStale || isRoutedEarlier(spec)) && isRedirected(spec, flags);
  }

  /**
   * Whether the current command is deferred to a later batch; if so, writes the reply that says so.
   * A pipelined command with reserved keys is never deferred, because the pipeline's later commands
   * in other groups would overtake it. If its reply is large, the reply is held for the router to
   * fetch instead.
   */
  private boolean isDeferred(int runFlags, boolean isSpent) {
    budget.noteRun(runFlags);
    // Cluster version 8 defers a pipeline with reserved keys only after a very slow entry. Earlier
    // versions defer it like any other pipeline.
    boolean isReserved = budget.isInReservedRun() && transactions.isStrict();
    boolean deferred =
        (runFlags & CommandCodec.DEFERRABLE) != 0
            && (isReserved
                ? isSpent && budget.hasStalled() && !state.settings.hasUnbrokenRuns()
                : isSpent || replies.charge() > KEPT_REPLIES_SOFT_MAX);
    if (deferred) {
      reply.raw(new Signal.NotTried().reply());
    }
    return deferred;
  }

  /**
   * Whether the current pipelined command must be skipped; if so, writes a reply that tells the
   * router that the command was not tried. The command is skipped if it depends on a command that
   * was refused, or if it would be redirected. It is also skipped if a key is locked, because it
   * must not wait.
   */
  private boolean isNotTried(CommandSpec spec, int flags, int runFlags, boolean stopped, long now) {
    boolean notTried =
        (stopped && (runFlags & CommandCodec.FOLLOWS) != 0)
            || redirected
            || (slots.table().mustCheck(epoch)
                && slots.firstRedirected(spec, execution.args(), flags, epoch) >= 0)
            || (!transactions.locks().isIdle() && lockedKeys.mustWait(execution, spec, now));
    if (notTried) {
      reply.raw(new Signal.NotTried().reply());
    }
    return notTried;
  }

  /**
   * Whether the current plain read must wait for a reserved write; if so, writes the reply that
   * says so.
   */
  private boolean waitsForReservation(CommandSpec spec, int flags) {
    if (!strong || !runs.hides(spec, flags, execution.args(), applied)) {
      return false;
    }
    reply.raw(new Signal.NeedsOrder().reply());
    return true;
  }

  private String outOfMemory(CommandSpec spec) {
    boolean aborts = compound.isTransaction(spec, execution.args());
    return aborts ? ABORTED + CommandErrors.OUT_OF_MEMORY : CommandErrors.OUT_OF_MEMORY;
  }

  /**
   * Invalidates the data already sent for migrating slots if a flush or swap may have changed any
   * key.
   */
  void noteAllChanged() {
    if (execution.changes.takeAllChanged()) {
      slots.flushed();
    }
  }

  /**
   * Whether the current command must wait for a transaction; if so, writes the reply that says so.
   */
  private boolean waitsForLocks(CommandSpec spec, int flags, long now, int place) {
    if (transactions.locks().isIdle() && !compound.isPart(spec)) {
      return false;
    }
    if (slots.rules().isDraining() && compound.isPart(spec)) {
      reply.raw(Refusal.MOVED.reply());
      return true;
    }
    long id = session == 0 ? 0 : mix(session + mix(seq * 0x9e3779b97f4a7c15L + place)) | 1;
    return lockedKeys.waits(execution, spec, flags, session, id, epoch, now);
  }

  /** Executes the commands that waited for a transaction that has just ended. */
  private void resumeLockWaiters(long now, long seed) {
    while (!transactions.locks().isIdle()) {
      resumedNanos = 0;
      long id = lockedKeys.resume(execution, resumed, this::redirectAfterWait, now, mix(seed));
      if (id == 0) {
        return;
      }
      lateReplies.executed(id, resumedNanos);
      noteAllChanged();
      wakeIfChanged();
    }
  }

  private void runResumed(Execution x) {
    resumedNanos = timer.apart(() -> commands.run(x));
  }

  /** The redirect for a command whose slot moved while it waited for a lock; otherwise null. */
  private byte @Nullable [] redirectAfterWait(
      CommandSpec spec, Args args, int flags, long routedBy) {
    boolean mayHaveMoved = spec.hasKeys() || slots.table().mustCheck(routedBy);
    int slot = mayHaveMoved ? slots.firstRedirected(spec, args, flags, routedBy) : -1;
    return slot < 0
        ? null
        : compound.isPart(spec) ? Refusal.MOVED.reply() : new Signal.Moved(slot).reply();
  }

  /** Whether the current command belongs to another group; if so, writes the redirect. */
  private boolean isRedirected(CommandSpec spec, int flags) {
    if (compound.endsPart(spec)) {
      return false; // a commit or abort must release its locks, whose keys cannot have moved
    }
    Args args = execution.args();
    int slot =
        redirected
            ? Signal.Moved.FOLLOWS
            : compound.isOfAllKeys(spec, args)
                ? Slots.COUNT
                : slots.firstRedirected(spec, args, flags, epoch);
    if (slot < 0) {
      return false;
    }
    if (slot == Slots.COUNT && accounting.isAwaited() && !redirected) {
      slots.refusedAllKeys();
    }
    if (compound.isPart(spec)) {
      // The router restarts the transaction, so the batch's later commands need no redirect.
      reply.raw(Refusal.MOVED.reply());
      return true;
    }
    redirected |= spec.isWrite() || (flags & CommandCodec.ORDERED_READ) != 0;
    reply.raw(new Signal.Moved(slot).reply());
    return true;
  }

  /** See {@link StateMachine#read}. */
  boolean read(
      EncodedCommands batch, long now, long unixAhead, boolean locks, BatchOrigin batchOrigin) {
    keyspace.expiry().forgetExpirySeen();
    redirected = false;
    epoch = batchOrigin.epoch();
    since = batchOrigin.since();
    strong = batchOrigin.strong();
    applied = batchOrigin.position().appliedIndex();
    execution.unixAhead(unixAhead);
    session = 0;
    accounting.beginBatch(true, 0);
    asLeader = strong;
    // Groups that are read at the same times must not make the same random choices.
    int hashed = Math.min(batch.to() - batch.from(), READ_SEED_BYTES);
    readSeed = KeyHash.of(batch.bytes(), batch.from(), hashed, mix(readSeed + now + entrySeed));
    // A running transaction has changed its keys in place, so reads must wait for its locks.
    boolean waitsForLocks = locks || transactions.open() != null;
    keyspace.expiry().beginLazyExpiry();
    timer.beginBatch(true);
    serveReads(batch, now, waitsForLocks);
    timer.endBatch(replies);
    keyspace.expiry().endLazyExpiry();
    end();
    // A read may have found an expired key that is not removed yet. In that case, repeat the reads
    // through the log, so that the key is removed before they reply.
    boolean awaitsSweep = keyspace.expiry().hasMetDueKeys() && now > state.stamp;
    // A key may have expired by this machine's clock but not yet in log time. A later leader with a
    // slower clock could still return that key. So send no reply until log time has passed the
    // expiry.
    if (keyspace.expiry().expirySeen() >= state.stamp || awaitsSweep) {
      events.readers().clear();
      events.misses().clear();
      return false;
    }
    notices.send(batchOrigin);
    lateReplies.heard(batchOrigin, now);
    batchOrigin.replyToReads(InlineReplies.of(replies, batchOrigin, longReplies));
    return true;
  }

  void recordWith(CallRecorder with) {
    recorder = with;
    keyspace.journals().listen(with);
    freshReply();
  }

  void rehearse(Transactions.Part part) {
    reply.truncate(0);
    execution.at(state.stamp, 0);
    commands.rehearse(execution, part);
    endLarge();
    execution.forgetArguments();
  }
}
