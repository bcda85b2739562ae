package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.GroupSettings;
import io.pontoon.node.command.KeyCounts;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.BatchCheck;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.ConvertedEntry;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.ExecutionTimer;
import io.pontoon.node.replica.batch.LateReplies;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.replica.search.GroupIndexes;
import io.pontoon.node.replica.search.GroupState;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.transaction.Transactions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** A data group's state machine: applies each section of a log entry, and proposes upkeep. */
public final class KeyspaceStateMachine implements StateMachine {
  private final CommandTable table;
  private final int sessionMax;
  private final long sessionExpiryMillis;
  private final Commands commands;
  private final Limits limits;
  private final KeyspaceState state;
  private final Keyspace keyspace;
  private final SlotStateMachine slots;
  private final BlockedCommands blocked;
  private final Transactions transactions;
  private final Uploads uploads;
  private final BatchExecutor executor;
  private final BatchCheck batchCheck;
  final ScriptTrials trials;
  private final LogPayload.Reader reader = new LogPayload.Reader();
  private final ExpirySweep sweep;
  private final Evictor evictor;
  private long sweepMillis;
  private Consumer<SlotChange> slotChanged = change -> {};

  /** Null unless the entries of a {@link SnapshotFromLog} are being loaded. */
  private SnapshotEntries loadedEntries;

  /** Derived from the state; null unless a replica serves it. */
  private GroupIndexes indexes;

  public KeyspaceStateMachine(
      CommandTable table,
      Commands commands,
      Keyspace keyspace,
      Limits limits,
      int sessionMax,
      long sessionExpiryMillis,
      boolean slotsAtFirst) {
    this.table = table;
    this.commands = commands;
    this.keyspace = keyspace;
    this.limits = limits;
    this.sessionMax = sessionMax;
    this.sessionExpiryMillis = sessionExpiryMillis;
    this.state =
        new KeyspaceState(keyspace, new Sessions(sessionMax, sessionExpiryMillis), slotsAtFirst);
    this.slots = state.slots;
    this.blocked = state.blocked;
    this.transactions = state.transactions;
    this.uploads = state.uploads;
    this.executor = new BatchExecutor(table, commands, limits, state);
    this.batchCheck = new BatchCheck(table);
    this.trials = new ScriptTrials(commands.scripts, state, executor);
    this.sweep = new ExpirySweep(keyspace, slots.table()::serves);
    this.evictor = new Evictor(keyspace, slots.table()::serves, transactions);
  }

  /** Whether its key counts need not wait for a lock, and fit a map with this slots epoch. */
  public boolean isCountable(long slotsEpoch) {
    return transactions.locks().isIdle() && !slots.table().mustCheck(slotsEpoch);
  }

  /**
   * Makes a leader sweep only the keys that expired before the last multiple of {@code millis}; 0:
   * all expired keys. It changes what is proposed, and not how an entry is applied.
   */
  public KeyspaceStateMachine sweepingEvery(long millis) {
    sweepMillis = millis;
    return this;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** The settings and limits that the log has brought. */
  public GroupSettings settings() {
    return state.settings;
  }

  public ReplaySettings replaySettings() {
    return new ReplaySettings(sessionMax, sessionExpiryMillis, keyspace.use().counts());
  }

  /**
   * A digest of all but the keys and slots: sessions, locks, and who watches and waits; for tests.
   */
  public Digest bookkeepingDigest() {
    return state.bookkeepingDigest();
  }

  /** Sets who is told of the slot changes that the log makes. */
  public void onSlotChange(Consumer<SlotChange> listener) {
    slotChanged = listener;
  }

  /** Shows every later call and change to a recorder; only for a state outside its group. */
  public void recordWith(CallRecorder recorder) {
    executor.recordWith(recorder);
  }

  /**
   * Changes the keys as the commit of a granted part will, under the journal that the caller has
   * begun and will undo; only for a state outside its group.
   */
  public void rehearse(Transactions.Part part) {
    executor.rehearse(part);
  }

  public GroupState searchState() {
    return new GroupState(
        keyspace, transactions, slots.table(), state.settings.indexes(), this::stamp);
  }

  /** Sets the indexes that are told of arriving slots, and whose memory counts as the state's. */
  public void indexes(GroupIndexes derived) {
    indexes = derived;
  }

  /** The slots that the group holds. */
  public SlotStateMachine slots() {
    return slots;
  }

  @Override
  public void check(EncodedCommands commands) {
    batchCheck.check(commands);
  }

  @Override
  public boolean grows(EncodedCommands commands) {
    return batchCheck.grows(commands);
  }

  @Override
  public DiskEffect diskEffect(EncodedCommands commands) {
    return batchCheck.diskEffect(commands, keyspace);
  }

  @Override
  public boolean apply(long index, byte[] payload, BatchOrigin[] origins) {
    reader.reset(payload);
    executor.beginEntry(index, payload.length);
    long elapsed = state.beginEntry(reader);
    transactions.at(index);
    transactions.recentChanges().entry(index);
    boolean asksDigest = false;
    for (int section = 0; reader.next(); section++) {
      BatchOrigin batchOrigin = origins == null ? null : origins[section];
      executor
          .execution()
          .unixAhead(reader.unixAhead()); // any section may carry out what has waited
      switch (reader.kind()) {
        case LogPayload.BATCH -> executor.apply(reader, section, batchOrigin);
        case LogPayload.SWEEP -> sweep(payload);
        case LogPayload.EVICTION -> evict(payload, mix(reader.seed() + section));
        case LogPayload.DROPPED_MAILBOX -> state.mailboxes.drop(reader.content().getLong());
        case LogPayload.CONVERTED -> applyConverted(payload);
        case LogPayload.CHECKSUM -> asksDigest = true;
        case LogPayload.SLOT -> change(SlotChange.decode(payload, reader.start(), reader.end()));
        case LogPayload.RULES ->
            change(RuleStep.decode(reader.content()), mix(reader.seed() + section));
        case LogPayload.ROUTERS -> {
          LateReplies.apply(reader.content(), blocked, state.stamp);
          executor.wake(mix(reader.seed() + section));
        }
        case LogPayload.SETTINGS ->
            state.settings.change(
                MessageCodec.decode(ClusterSettings.class, reader.content()), transactions);
        case LogPayload.SIZES -> change(SizeLimits.read(reader.content()));
        case LogPayload.SESSION_LIMITS ->
            state.sessions.loggedLimits(SessionLimits.read(reader.content()));
        case LogPayload.OUTAGE -> state.postpone(elapsed - reader.content().getLong());
        case LogPayload.ALLOWANCE -> state.allow(Allowance.read(reader.content()));
        case LogPayload.TRANSACTION ->
            executor.endTransaction(reader.content(), mix(reader.seed() + section));
        default ->
            throw new IllegalStateException(
                "section of kind " + reader.kind() + " in a data group's log");
      }
      executor.events.post(state.stamp);
      keyspace.relieve();
    }
    executor.execution().unixAhead(reader.unixAhead());
    state.sessions.expire(state.stamp);
    blocked.expire(state.stamp);
    executor.wake(mix(reader.seed()));
    transactions.expire(state.stamp);
    executor.endLarge();
    uploads.expire(state.stamp, transactions, blocked);
    executor.events.post(state.stamp);
    state.allow(Allowance.UNLIMITED);
    executor.notices.send(null);
    executor.runs.earlyPops.endEntry(index, origins != null);
    executor.lateReplies.send(executor.longReplies);
    executor.end();
    reader.forget();
    return asksDigest;
  }

  /** Not while a command that was accepted under the present limits has yet to be executed. */
  private void change(SizeLimits sizes) {
    if (transactions.locks().isIdle() && uploads.bytes() == 0) {
      uploads.limits(sizes);
      executor.freshReply();
    }
  }

  private void change(SlotChange change) {
    if (change instanceof SlotChange.Freeze leaving) {
      if (!transactions.mayLeave(leaving.slot(), state.stamp)) {
        return; // its leader tries again
      }
      Predicate<byte[]> inSlot = key -> keyspace.rules().slot(key) == leaving.slot();
      WatchMoves.leave(state, leaving, inSlot);
      blocked.keysLeft(inSlot, state.stamp);
    }
    long heldSince = slots.table().since(change.slot());
    Runnable action = () -> state.leapTo(slots.apply(change, state.stamp));
    if (indexes == null) {
      action.run();
    } else {
      indexes.applySlotChange(change, action);
    }
    if (change instanceof SlotChange.Piece piece
        && slots.table().since(piece.slot()) != heldSince) {
      WatchMoves.arrive(state, piece);
    }
    transactions.allKeysChanged();
    slotChanged.accept(change);
  }

  private void change(RuleStep step, long seed) {
    long before = keyspace.memory().usedBytes();
    state.leapTo(slots.rules().apply(step, !transactions.locks().isIdle(), state.stamp, seed));
    slots.arrived(keyspace.memory().usedBytes() - before, state.stamp);
    keyspace.use().unseen().until(state.stamp); // Keys may have come from other groups.
    if (step instanceof RuleStep.Freeze freeze && slots.rules().isFrozenFor(freeze.number())) {
      Predicate<byte[]> moves = key -> keyspace.rules().slot(key) != freeze.next().slot(key);
      state.watches.keysLeft(moves);
      blocked.keysLeft(moves, state.stamp);
    }
    transactions.allKeysChanged();
  }

  @Override
  public void begin(long now) {
    executor.beginCycle(now);
  }

  @Override
  public void beforeLongWork(LongConsumer listener, LongSupplier monotonicNanos) {
    executor.beforeLongWork(listener, monotonicNanos);
  }

  @Override
  public void timeWith(ExecutionTimer timer) {
    executor.timeWith(timer);
  }

  @Override
  public long heapBytes() {
    return state.heapBytes();
  }

  @Override
  public long bufferBytes() {
    return executor.bufferBytes() + keyspace.memory().bufferBytes();
  }

  @Override
  public void shrinkBuffers() {
    executor.shrinkBuffers();
    keyspace.memory().shrinkBuffers();
  }

  @Override
  public long uploadedBytes() {
    return uploads.bytes();
  }

  /** The replies that routers have yet to fetch from this replica. */
  public LongReplies longReplies() {
    return executor.longReplies;
  }

  /** The effects of the scripts in the entry that is applied next. */
  public ScriptEffects effects() {
    return executor.effects;
  }

  /** What the leader knows about runs over several groups. */
  public RunState runs() {
    return executor.runs;
  }

  /** Whether a session exists, and will not expire within so many ms of this log time. */
  public boolean keepsSession(long id, long now, long millis, SessionLimits proposed) {
    return state.sessions.keeps(id, now, millis, proposed);
  }

  /** Transactions over several groups, as far as they concern this one. */
  public Transactions transactions() {
    return transactions;
  }

  /**
   * Whether a router loop that has spoken of transactions is connected to this replica, and its
   * router is not lost.
   */
  public boolean isHeard(long loop, long now, Predicate<Hello> isRouterLost) {
    return executor.lateReplies.isReachable(loop, now, isRouterLost);
  }

  private void applyConverted(byte[] payload) {
    executor.execution().at(state.stamp, reader.seed());
    ConvertedEntry.apply(
        payload,
        reader.start(),
        reader.end(),
        executor.execution(),
        () -> commands.run(executor.execution()));
    executor.noteAllChanged();
  }

  private void sweep(byte[] payload) {
    executor.execution().at(state.stamp, reader.seed());
    sweep.apply(payload, reader.start(), reader.end(), reader.count(), executor.execution());
    slots.freePages();
  }

  private void evict(byte[] payload, long seed) {
    executor.execution().at(state.stamp, seed);
    evictor.apply(payload, reader, executor.execution());
    slots.freePages();
    executor.wake(seed);
  }

  /** SplitMix64's finalizer: gives the sections of one entry independent seeds. */
  static long mix(long z) {
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }

  @Override
  public boolean read(
      EncodedCommands batch, long now, long unixAhead, boolean locks, BatchOrigin batchOrigin) {
    return executor.read(batch, now, unixAhead, locks, batchOrigin);
  }

  @Override
  public long stamp() {
    return state.stamp;
  }

  @Override
  public long usedBytes() {
    return state.usedBytes() + (indexes == null ? 0 : indexes.bytes());
  }

  @Override
  public long savedBytes() {
    return keyspace.memory().savedBytes();
  }

  @Override
  public void expectReads(EncodedCommands reads) {
    executor.expectReads(reads);
  }

  @Override
  public Tiering tiering() {
    return keyspace.tiering();
  }

  @Override
  public long slackBytes() {
    return keyspace.memory().slackBytes();
  }

  @Override
  public long reclaimableBytes() {
    return keyspace.memory().reclaimableBytes();
  }

  @Override
  public List<Compactor> compactors() {
    return keyspace.memory().compactors();
  }

  /** Forgets the commands that wait for locks or elements; only for a state outside its group. */
  public void dropWaitingCommands() {
    blocked.clear();
  }

  @Override
  public long storedBytes() {
    return state.usedBytes();
  }

  @Override
  public long transientBytes(long now) {
    long transit = slots.transitBytes(now);
    // The documents of a moving slot are indexed in both groups, too.
    double moving = Math.min(1, (double) transit / Math.max(1, keyspace.memory().cellBytes()));
    long ofIndexes =
        indexes == null
            ? 0
            : indexes.transientBytes()
                + Math.round(moving * (indexes.bytes() - indexes.transientBytes()));
    return keyspace.views().heldBytes() + transit + ofIndexes;
  }

  @Override
  public boolean hasBlockedCommands() {
    return !blocked.isEmpty();
  }

  @Override
  public KeyCounts counts() {
    return executor.execution().counts();
  }

  @Override
  public long keys() {
    return keyspace.size();
  }

  @Override
  public int sessions() {
    return state.sessions.size();
  }

  @Override
  public boolean isDue(long now) {
    return keyspace.expiry().nextExpiryHint() < keyspace.expiry().expiryTime(now)
        || keyspace.hidden().next(0) >= 0
        || slots.hasPagesToFree()
        || evictor.isDue()
        || uploads.hasAbandoned(now)
        || executor.lateReplies.isAnyOverdue(now)
        || executor.notices.isDue();
  }

  @Override
  public void evict(Eviction eviction) {
    // An index shrinks with its keys, so the same fraction of the state alone is evicted.
    evictor.evict(eviction, state.usedBytes());
  }

  @Override
  public KeyRanks ranks(EvictionPolicy policy, long now) {
    return evictor.ranks(policy, now, indexes == null ? 0 : indexes.bytes());
  }

  @Override
  public boolean canEvict(EvictionPolicy policy) {
    return evictor.canEvict(policy);
  }

  @Override
  public long lockOfAllKeys() {
    return transactions.locks().lockOfAllKeys();
  }

  @Override
  public boolean isUrgent() {
    return evictor.isUrgent() || keyspace.expiry().hasMetDueKeys();
  }

  @Override
  public void housekeeping(long now, LogPayload.Builder next) {
    boolean frees = slots.hasPagesToFree();
    // Expired keys must not wait for their sweep while live ones are evicted.
    boolean waits = sweepMillis > 0 && !evictor.isDue();
    sweep.propose(waits ? now - now % sweepMillis : now, frees, next);
    if (!frees) { // what has gone already may be enough
      evictor.propose(now, next);
    }
    executor.notices.tick(now, next);
    if (next.isEmpty() && uploads.hasAbandoned(now)) {
      next.addSizes(uploads.limits()); // any entry frees them
    }
    SlotChange.Clear clear = slots.nextClear();
    if (clear != null) {
      next.addSlot(clear.encode());
    }
  }

  @Override
  public boolean hasBeforeCommands(long now) {
    return executor.lateReplies.hasChanges(now);
  }

  @Override
  public void beforeCommands(long now, LogPayload.Builder next) {
    next.addRouters(executor.lateReplies.changes(now));
  }

  @Override
  public void shareSeed(long seed, boolean mayReorder) {
    keyspace.shareSeed(seed, mayReorder && transactions.open() == null);
  }

  @Override
  public void tidy() {
    keyspace.memory().tidy();
    if (keyspace.tiering() != null) {
      keyspace.tiering().tick(usedBytes() - keyspace.memory().usedBytes());
    }
    executor.longReplies.expire();
  }

  @Override
  public boolean lacks(ClusterSettings ofGroups) {
    return ofGroups.supersedes(state.settings.newest());
  }

  @Override
  public boolean lacks(SizeLimits sizes) {
    return !sizes.isNone() && !sizes.equals(uploads.limits());
  }

  @Override
  public boolean lacks(SessionLimits proposed) {
    return !proposed.equals(state.sessions.loggedLimits());
  }

  @Override
  public boolean maySnapshot() {
    return transactions.open() == null;
  }

  @Override
  public SnapshotSource snapshot() {
    return state.snapshot();
  }

  @Override
  public StateMachine fresh() {
    return new KeyspaceStateMachine(
            table,
            commands,
            keyspace.fresh(),
            limits,
            sessionMax,
            sessionExpiryMillis,
            slots.slotsAtFirst())
        .sweepingEvery(sweepMillis);
  }

  @Override
  public DigestSource digest() {
    return state.digest();
  }

  @Override
  public void reset() {
    Transactions.Open open = transactions.open();
    if (open != null) { // A damaged snapshot has been applied in part.
      commands.giveUp(executor.execution(), open.id());
    }
    loadedEntries = null;
    state.reset();
  }

  @Override
  public void load(byte[] block) {
    if (block[0] == KeyspaceSnapshot.ENTRY) {
      loadEntry(block);
    } else if (state.load(block)) {
      executor.freshReply();
    }
  }

  private void loadEntry(byte[] block) {
    if (loadedEntries == null) {
      state.loaded();
      loadedEntries = new SnapshotEntries();
    }
    byte[] payload = loadedEntries.take(block);
    if (payload != null) {
      apply(loadedEntries.index(), payload, null);
    }
  }

  @Override
  public void loaded() {
    if (loadedEntries == null) {
      state.loaded();
    } else if (loadedEntries.isPartial()) {
      throw new IllegalArgumentException("a snapshot without the end of its last log entry");
    }
    loadedEntries = null;
  }

  @Override
  public void inUse() {
    // no replies are sent
  }

  @Override
  public void close() {
    keyspace.close();
    uploads.clear();
    state.sessions.clear();
    executor.longReplies.clear();
  }
}
