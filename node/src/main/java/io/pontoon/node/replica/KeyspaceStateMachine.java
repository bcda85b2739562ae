package io.pontoon.node.replica;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.ClusterSettings;
import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.LockWait;
import io.pontoon.common.command.Outcome;
import io.pontoon.common.command.Refusal;
import io.pontoon.common.command.RunReply;
import io.pontoon.common.command.ScriptRefusal;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.config.EvictionPolicy;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.Moved;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.BatchOutcomes;
import io.pontoon.node.command.BlockedCommands;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GroupSettings;
import io.pontoon.node.command.KeyCounts;
import io.pontoon.node.command.LargeCommand;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.ReplyBuilder;
import io.pontoon.node.command.ScriptClock;
import io.pontoon.node.command.ScriptSources;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.command.Watches;
import io.pontoon.node.command.internal.LockedKeys;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.store.Digest;
import io.pontoon.node.store.DigestChain;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.NativeBytes;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/** A data group's state: its keys and its sessions. */
public final class KeyspaceStateMachine implements StateMachine {
  private static final int REPLY_BYTES = 16 << 10;
  private static final int REPLY_KEEP_MAX = 1 << 20;

  /**
   * The bound on the replies of one batch that went through the log. They must fit a frame together
   * with one more; routers fetch those beyond it. The replies of writes are bounded by what
   * sessions keep.
   */
  private static final int ORDERED_REPLIES_MAX = 32 << 20;

  /** A shorter reply travels with its batch even beyond these bounds. */
  private static final int FETCHED_MIN = 1 << 10;

  /** Once a batch carries so much, read replies above {@link #FETCHED_EARLY} are fetched. */
  private static final int CARRIED_ENOUGH = 4 << 20;

  private static final int FETCHED_EARLY = 64 << 10;

  /** Once a batch's kept replies exceed this, the commands that allow it are deferred. */
  private static final int KEPT_REPLIES_ENOUGH = 4 << 20;

  /** What is announced while a lane executes many slow commands: a pause of two seconds. */
  private static final int SLOW_BATCH_BYTES = 4 << 20;

  /**
   * Once the replies of one batch of reads exceed this, the remaining reads are left for the router
   * to send again: little memory is held for a client that does not read its replies, and
   * heartbeats do not wait while a lane copies much data at a time.
   */
  private static final int READ_REPLIES_ENOUGH = 1 << 20;

  private static final String TOO_MUCH =
      "BUSY the replies to this pipeline exceed 32 MiB at once; not executed";

  private static final String GIVEN_UP =
      "TRYAGAIN CLIENT OUTCOME already reported this command as not executed";

  /** Stored replies are part of the checksum, so entries of cluster version 5 keep their text. */
  private static final String GIVEN_UP_VERSION_5 =
      "TRYAGAIN the command came after a client was told that it never would; not executed";

  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  private final CommandTable table;
  private final int sessionMax;
  private final long sessionExpiryMillis;
  private final Commands commands;
  private final Keyspace keyspace;
  private final Sessions sessions;
  private final Limits limits;
  private final GroupSettings settings;
  private final LogPayload.Reader reader = new LogPayload.Reader();
  private final Replies replies = new Replies();
  private final ExpirySweep sweep;
  private final Evictor evictor;
  private final SlotStateMachine slots;
  private final Args checked = new Args();
  private final Args checkedWithin = new Args();
  private final CompoundCommand compound;
  private final Watches watches = new Watches();
  private final BlockedCommands blocked = new BlockedCommands();
  private final LateReplies lateReplies = new LateReplies(blocked);
  private final Transactions transactions;
  private final ScriptSources scripts = new ScriptSources();
  private final ScriptClock scriptClock = new ScriptClock();
  private final LockedKeys lockedKeys;
  private final RunState runs;
  private final Mailboxes mailboxes;
  private final EventBuffer events;
  private final NoticeSender notices;
  private final BatchOutcomes outcomes = new OwnOutcomes();
  private final Uploads uploads = new Uploads();
  private final ApplyBudget budget = new ApplyBudget();
  private final LargeCommand large;
  private final LongReplies longReplies = new LongReplies();
  private final ReplyBuilder.LongStrings longStrings = this::addLongString;
  private RespWriter reply;
  private Execution execution;
  private KeyspaceSnapshot.Loader loader;
  private Consumer<SlotChange> slotChanged = change -> {};
  private long stamp;

  /** Whether {@link #replies} must be the same on every replica. */
  private boolean alike;

  /**
   * Whether a command whose order matters was redirected, so that all that follow it must be, too.
   */
  private boolean redirected;

  /** The epoch of the map by which the current batch was sent. */
  private long epoch;

  /** The session and number of the current batch; 0 for plain reads. */
  private long session;

  private long seq;

  /**
   * Chance for the current batch of plain reads, which has no entry to bring it. Not replicated.
   */
  private long readSeed;

  /** {@link BatchOrigin#since} of the current batch. */
  private long since = -1;

  /** {@link BatchOrigin#strong} of the current batch. */
  private boolean strong;

  /** The replica's applied index when the current plain reads are served. */
  private long applied;

  /** Whether a router waits for the current batch at this replica. */
  private boolean awaited;

  /** The index of the current entry. */
  private long entry;

  /** The outcomes of batches as sessions remember them. */
  private final class OwnOutcomes implements BatchOutcomes {
    @Override
    public Answer ask(long id, long batch, int place, long known) {
      Outcome outcome = sessions.ask(id, batch, known, stamp, entry);
      Sessions.Recorded recorded = outcome == Outcome.DONE ? sessions.recorded(id, batch) : null;
      byte[] kept = recorded == null ? null : Replies.one(recorded, place);
      return new Answer(outcome, kept == null || LongReply.is(kept, 0, kept.length) ? null : kept);
    }

    @Override
    public boolean isTurnedAway(byte[] reply) {
      return Moved.is(reply, 0, reply.length) || RunReply.isNotTried(reply, 0, reply.length);
    }

    @Override
    public void keep(long id, long batch) {
      sessions.keep(id, batch, stamp);
    }
  }

  public KeyspaceStateMachine(
      CommandTable table,
      Commands commands,
      Keyspace keyspace,
      Limits limits,
      int sessionMax,
      long sessionExpiryMillis,
      boolean slotsAtFirst) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.lockedKeys = new LockedKeys(table);
    this.commands = commands;
    this.keyspace = keyspace;
    this.transactions = new Transactions(keyspace::rules);
    this.limits = limits;
    this.settings = new GroupSettings(keyspace);
    this.sessionMax = sessionMax;
    this.sessionExpiryMillis = sessionExpiryMillis;
    this.sessions = new Sessions(sessionMax, sessionExpiryMillis);
    this.slots = new SlotStateMachine(keyspace, slotsAtFirst);
    this.mailboxes = slots.mailboxes();
    this.events = new EventBuffer(mailboxes, slots.table()::movesEpoch);
    this.notices = new NoticeSender(events);
    this.sweep = new ExpirySweep(keyspace, slots.table()::serves);
    keyspace.sparePages(id -> transactions.open() != null || transactions.hasStaged(id));
    this.evictor = new Evictor(keyspace, slots.table()::serves);
    this.runs = new RunState(table, transactions);
    this.large = new LargeCommand(table, uploads);
    freshReply();
  }

  private void freshReply() {

    reply = new RespWriter(REPLY_BYTES);
    Limits current = limits.with(uploads.limits());
    execution = new Execution(keyspace, reply, current, watches, blocked, transactions);
    execution.large(large);
    execution.outcomes(outcomes);
    execution.settings(settings);
    execution.events(events);
    execution.script.sources(scripts);
    execution.script.clock(scriptClock);
    execution.script.slots(slots.table());
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** A digest of the slots' state; for tests. */
  public int slotsDigest() {
    CRC32C crc = new CRC32C();
    crc.update(slots.table().write());
    return (int) crc.getValue();
  }

  /** A digest of all but the keys: sessions, locks, and who watches and waits; for tests. */
  public Digest bookkeepingDigest() {
    DigestChain chain = new DigestChain();
    List<byte[]> encoded = new ArrayList<>(parts(false));
    sessions.digest(chain, encoded);
    encoded.forEach(chain::add);
    return chain.digest();
  }

  /** Sets who is told of the slot changes that the log makes. */
  void onSlotChange(Consumer<SlotChange> listener) {
    slotChanged = listener;
  }

  /** The slots that the group holds. */
  SlotStateMachine slots() {
    return slots;
  }

  @Override
  public void check(EncodedCommands commands) {
    byte[] bytes = commands.bytes();
    int to = commands.to();
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      if (to - at < 4) {
        throw new IllegalArgumentException(
            "damaged batch: " + commands.count() + " commands announced, " + i + " found");
      }
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      if (spec == null || spec.route() == CommandSpec.Route.ROUTER) {
        throw new IllegalArgumentException(
            "damaged batch: command " + CommandCodec.id(bytes, at) + " is not for nodes");
      }
      at = CommandCodec.readArgs(bytes, at, to, checked);
      if (spec.isInternal()) {
        compound.check(spec, checked, checkedWithin);
      }
    }
    if (at != to) {
      throw new IllegalArgumentException(
          "damaged batch: " + (to - at) + " bytes after its last command");
    }
  }

  @Override
  public boolean grows(EncodedCommands commands) {
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), checked);
      if (grows(spec, checked)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the command, or one that it holds, may need more memory. */
  private boolean grows(CommandSpec spec, Args args) {
    return spec.has(CommandSpec.Flag.DENYOOM) && (!compound.is(spec) || compound.grows(args));
  }

  @Override
  public boolean apply(long index, byte[] payload, BatchOrigin[] origins) {
    reader.reset(payload);
    large.announce(payload.length);
    stamp = Math.max(stamp, reader.stamp());
    settings.extendedCommands(reader.extendedCommands());
    transactions.at(index);
    transactions.rest().recent().entry(index);
    since = -1;
    strong = false;
    entry = index;
    budget.beginEntry();
    boolean asksDigest = false;
    for (int section = 0; reader.next(); section++) {
      BatchOrigin batchOrigin = origins == null ? null : origins[section];
      execution.unixAhead(reader.unixAhead()); // any section may carry out what has waited
      switch (reader.kind()) {
        case LogPayload.BATCH -> applyBatch(index, section, batchOrigin);
        case LogPayload.SWEEP -> sweep(payload);
        case LogPayload.EVICTION -> evict(payload, mix(reader.seed() + section));
        case LogPayload.DROPPED_MAILBOX -> mailboxes.drop(reader.content().getLong());
        case LogPayload.CONVERTED -> applyConverted(payload);
        case LogPayload.CHECKSUM -> asksDigest = true;
        case LogPayload.SLOT -> change(SlotChange.decode(payload, reader.start(), reader.end()));
        case LogPayload.RULES ->
            change(RuleStep.decode(reader.content()), mix(reader.seed() + section));
        case LogPayload.ROUTERS -> {
          LateReplies.apply(reader.content(), blocked, stamp);
          wake(mix(reader.seed() + section));
        }
        case LogPayload.SETTINGS ->
            settings.change(
                MessageCodec.decode(ClusterSettings.class, reader.content()), transactions);
        case LogPayload.SIZES -> change(SizeLimits.read(reader.content()));
        case LogPayload.TRANSACTION -> end(reader.content(), mix(reader.seed() + section));
        default ->
            throw new IllegalStateException(
                "section of kind " + reader.kind() + " in a data group's log");
      }
      events.post(stamp);
    }
    execution.unixAhead(reader.unixAhead());
    sessions.expire(stamp);
    blocked.expire(stamp);
    wake(mix(reader.seed()));
    transactions.expire(stamp);
    endLarge();
    uploads.expire(stamp, transactions, blocked);
    events.post(stamp);
    notices.send(null);
    lateReplies.send();
    return asksDigest;
  }

  /** Not while a command that was accepted under the present limits has yet to be executed. */
  private void change(SizeLimits sizes) {
    if (transactions.locks().isIdle() && uploads.bytes() == 0) {
      uploads.limits(sizes);
      freshReply();
    }
  }

  /** Gives back the heap that large commands and replies have taken. */
  private void endLarge() {
    large.end(execution);
    if (large.announceEnd() || reply.array().length > REPLY_KEEP_MAX) {
      freshReply();
    }
  }

  private void change(SlotChange change) {
    if (change instanceof SlotChange.Freeze leaving) {
      if (!transactions.mayLeave(leaving.slot(), stamp)) {
        return; // its leader tries again
      }
      Predicate<byte[]> inSlot = key -> keyspace.rules().slot(key) == leaving.slot();
      watches.keysLeft(inSlot);
      blocked.keysLeft(inSlot, stamp);
    }
    stamp = Math.max(stamp, slots.apply(change, stamp));
    transactions.rest().allChanged();
    slotChanged.accept(change);
  }

  private void change(RuleStep step, long seed) {
    stamp = slots.rules().apply(step, !transactions.locks().isIdle(), stamp, seed);
    if (step instanceof RuleStep.Freeze freeze && slots.rules().isFrozenFor(freeze.number())) {
      Predicate<byte[]> moves = key -> keyspace.rules().slot(key) != freeze.next().slot(key);
      watches.keysLeft(moves);
      blocked.keysLeft(moves, stamp);
    }
    transactions.rest().allChanged();
  }

  /** A leader has found out how a transaction ends whose router does not say it. */
  private void end(ByteBuffer end, long seed) {
    Transactions.Id id = TransactionEnd.id(end);
    reply.truncate(0);
    execution.at(stamp, seed);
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
    goOn(stamp, seed);
  }

  @Override
  public void begin(long now) {
    transactions.rest().begin(now);
    longReplies.time(now);
    budget.beginCycle(now);
  }

  @Override
  public void beforeLongWork(LongConsumer listener, LongSupplier monotonicNanos) {
    budget.clock(monotonicNanos);
    large.beforeLongWork(listener);
  }

  /** Bytes of the commands that have come, or are coming, in pieces. */
  public long uploadedBytes() {
    return uploads.bytes();
  }

  /** The replies that routers have yet to fetch from this replica. */
  public LongReplies longReplies() {
    return longReplies;
  }

  /** What the leader knows about runs over several groups. */
  RunState runs() {
    return runs;
  }

  boolean hasSession(long id) {
    return sessions.contains(id);
  }

  /** Transactions over several groups, as far as they concern this one. */
  Transactions transactions() {
    return transactions;
  }

  /** Whether a router loop that has spoken of transactions is connected to this replica. */
  boolean isHeard(long loop, long now) {
    return lateReplies.isConnected(loop, now);
  }

  /** Carries out what has waited for keys that have changed. */
  private void wake(long seed) {
    if (blocked.hasChanged()) {
      execution.at(stamp, seed);
      commands.wake(execution);
    }
  }

  private void applyConverted(byte[] payload) {
    execution.at(stamp, reader.seed());
    ConvertedEntry.apply(
        payload, reader.start(), reader.end(), execution, () -> commands.run(execution));
    noteAllChanged();
  }

  private void sweep(byte[] payload) {
    execution.at(stamp, reader.seed());
    sweep.apply(payload, reader.start(), reader.end(), reader.count(), execution);
    slots.freePages();
  }

  private void evict(byte[] payload, long seed) {
    execution.at(stamp, seed);
    evictor.apply(payload, reader.start(), reader.end(), reader.count(), execution);
    slots.freePages();
    wake(seed);
  }

  private void applyBatch(long index, int section, BatchOrigin batchOrigin) {
    boolean inSession = reader.seq() != 0;
    if (inSession) {
      Status status = sessions.check(reader.session(), reader.seq(), reader.acked());
      if (status != Status.OK) {
        reply(batchOrigin, status);
        return;
      }
      if (sessions.applied(reader.session(), reader.seq())) {
        replyAgain(batchOrigin);
        return;
      }
    } else if (batchOrigin == null) {
      return; // reads that were only in the log for their order: nobody waits for them on this
      // replica
    }
    redirected = inSession && sessions.isRedirected(reader.session());
    epoch = reader.epoch();
    session = inSession ? reader.session() : 0;
    seq = reader.seq();
    awaited = batchOrigin != null;
    if (inSession && sessions.isGivenUp(session, seq)) {
      refuse(reader.commands().count());
    } else {
      run(
          reader.commands(),
          Integer.MAX_VALUE,
          inSession ? sessions.room() : 0,
          stamp,
          mix(reader.seed() + section),
          reader.overMemory(),
          true);
    }
    if (inSession) {
      sessions.record(
          reader.session(),
          reader.acked(),
          new Sessions.Recorded(
              reader.seq(), replies.count(), alike, replies.charge(), replies.kept()),
          stamp,
          index);
      if (redirected) {
        sessions.redirect(reader.session());
      }
    }
    events.post(stamp);
    notices.send(batchOrigin);
    lateReplies.heard(batchOrigin, stamp);
    if (batchOrigin != null) {
      batchOrigin.reply(replies);
    }
  }

  /** Somebody has asked for these commands before they came, and was told that they never will. */
  private void refuse(int commands) {
    replies.clear();
    alike = true;
    reply.truncate(0);
    reply.error(settings.extendedCommands() ? GIVEN_UP : GIVEN_UP_VERSION_5);
    for (int i = 0; i < commands; i++) {
      replies.add(reply);
    }
  }

  private static void reply(BatchOrigin batchOrigin, Status status) {
    if (batchOrigin != null) {
      batchOrigin.reply(status, 0);
    }
  }

  private void replyAgain(BatchOrigin batchOrigin) {
    if (batchOrigin != null) {
      Sessions.Recorded recorded = sessions.recorded(reader.session(), reader.seq());
      if (recorded == null) {
        batchOrigin.reply(Status.NO_SESSION, 0);
      } else {
        replies.restore(recorded);
        batchOrigin.reply(replies);
      }
    }
  }

  /**
   * Executes the commands until {@link #replies} has {@code enough} bytes.
   *
   * @param room for replies that are kept
   * @param locks whether keys that transactions hold are awaited
   */
  private void run(
      EncodedCommands batch,
      int enough,
      int room,
      long now,
      long seed,
      boolean overMemory,
      boolean locks) {
    replies.clear();
    alike = true;
    execution.beginBatch();
    budget.beginBatch(session != 0);
    boolean looks = slots.table().mustCheck(epoch);
    byte[] bytes = batch.bytes();
    int at = batch.from();
    boolean stopped = true; // nothing follows a command of another batch
    for (int i = 0; i < batch.count() && replies.length() < enough; i++) {
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      events.beginCommand();
      int flags = CommandCodec.flags(bytes, at);
      int runFlags = CommandCodec.runFlags(bytes, at);
      keyspace.noTouch(CommandCodec.isNoTouch(bytes, at));
      reply.truncate(0);
      reply.protocol((flags & CommandCodec.RESP3) != 0);
      at = CommandCodec.readArgs(bytes, at, batch.to(), execution.args());
      if (large.isReference(spec) && !redirected && session != 0) {
        runUpload(flags, room, now, seed + i * 0x9e3779b97f4a7c15L, overMemory, i);
        stopped = true;
        continue;
      }
      // Replies to reads may differ between replicas: the order of a scan, when a key was last
      // used.
      alike &= spec.isWrite();
      boolean mustWait = budget.isSpent(spec);
      if (mustWait && runFlags == 0 && enough != Integer.MAX_VALUE) {
        events.endCommand();
        break; // the router sends the rest of these reads again
      }
      stopped =
          isDeferred(runFlags, mustWait)
              || ((runFlags & CommandCodec.NO_WAIT) != 0
                  ? isNotTried(spec, flags, runFlags, stopped, now)
                  : (redirected || looks || isRoutedEarlier(spec)) && isRedirected(spec, flags)
                      || locks && (waits(spec, flags, now, i) || isHidden(spec, flags)));
      if (stopped) {
        events.endCommand();
        replies.add(reply);
        continue;
      }
      execution.database(flags >>> CommandCodec.DATABASE_SHIFT);
      execute(spec, room, now, seed + i * 0x9e3779b97f4a7c15L, overMemory);
      // The reply to a read may differ between replicas, so it must not decide what follows.
      stopped = spec.isWrite() && ScriptRefusal.of(reply.array(), 0, reply.length()) != null;
      afterCommand(now, seed + i);
    }
    endLarge();
  }

  private void afterCommand(long now, long seed) {
    if (blocked.hasChanged()) {
      commands.wake(execution);
    }
    if (session != 0) { // plain reads are not in the log, and free no keys
      goOn(now, seed);
    }
  }

  /** Executes the command that the current one stands for, as if it stood in the batch itself. */
  private void runUpload(int flags, int room, long now, long seed, boolean overMemory, int place) {
    long ofBatch = epoch;
    epoch = Math.min(epoch, LargeCommand.epoch(execution.args()));
    CommandSpec spec = large.begin(execution, flags);
    boolean stopped =
        spec == null
            || (slots.table().mustCheck(epoch) || isRoutedEarlier(spec))
                && isRedirected(spec, flags | CommandCodec.ORDERED_READ)
            || waits(spec, flags, now, place);
    epoch = ofBatch;
    if (stopped) {
      events.endCommand();
      replies.add(reply);
    } else {
      alike &= spec.isWrite();
      execution.database(flags >>> CommandCodec.DATABASE_SHIFT);
      execute(spec, room, now, seed, overMemory);
      large.end(execution); // a value that it has stored must not stay shared with its upload
      afterCommand(now, seed);
    }
  }

  /** Executes the current command, and adds its reply. */
  private void execute(CommandSpec spec, int room, long now, long seed, boolean overMemory) {
    boolean changed = since >= 0 && runs.isChanged(spec, execution.args(), since, applied);
    boolean isFull = replies.length() > ORDERED_REPLIES_MAX;
    boolean fetches = !uploads.limits().isNone();
    if (overMemory && grows(spec, execution.args()) && !ScriptRequest.is(spec)) {
      reply.error(outOfMemory(spec));
    } else if (!spec.isWrite() && isFull && !fetches) {
      reply.error(TOO_MUCH);
    } else {
      if (budget.beginCommand(spec)) {
        large.announce(SLOW_BATCH_BYTES);
      }
      execution.begin(spec, now, seed);
      int left = spec.isWrite() ? room - replies.charge() : readRoom();
      int longFrom = fetches ? Math.max(left, FETCHED_MIN) : left;
      if (fetches) {
        execution.result.longStrings(longFrom, longStrings);
      }
      if (spec.isWrite()) {
        execution.result.limit(fetches ? Integer.MAX_VALUE : longFrom);
        execution.script.overMemory(overMemory);
      }
      long steps = execution.work().steps();
      commands.run(execution);
      budget.spend(spec.isWrite() ? execution.work().steps() - steps : 0);
      noteAllChanged();
      if (fetches && reply.length() - execution.result.ownBytes() > longFrom) {
        addLong();
      }
    }
    events.endCommand();
    // A key that has expired has changed, though no entry has removed it yet.
    addReply(spec, room, changed || (since >= 0 && keyspace.expirySeen() != Long.MIN_VALUE));
  }

  /** The longest reply to a read that still travels with the current batch. */
  private int readRoom() {
    if (replies.length() > ORDERED_REPLIES_MAX) {
      return 0;
    }
    return replies.length() > CARRIED_ENOUGH ? FETCHED_EARLY : LongReply.FROM;
  }

  private boolean addLongString(long string, int from, int count) {
    byte[] head = ("$" + count + "\r\n").getBytes(StandardCharsets.US_ASCII);
    if (awaited) {
      NativeBytes value = keyspace.lendValue(string, from, count);
      longReplies.put(execution.seed, new LongReplies.Held(head, value));
    }
    replyLong(head.length + count + 2, true);
    return true;
  }

  /** Moves the current reply off the heap. A read is refused when too many are held. */
  private void addLong() {
    if (!execution.spec().isWrite() && !LongReplies.hasRoom(reply.length())) {
      execution.result.fail(LongReplies.NO_ROOM);
      return;
    }
    if (awaited) {
      NativeBytes bytes = new NativeBytes(reply.length());
      bytes.write(0, reply.array(), 0, reply.length());
      longReplies.put(execution.seed, new LongReplies.Held(new byte[0], bytes));
    }
    replyLong(reply.length(), reply.array()[0] == '$');
  }

  /** Has the router fetch the reply, which sessions do not keep. */
  private void replyLong(int length, boolean isString) {
    execution.result.discard();
    execution.result.repliedInAnyOrder();
    reply.raw(new LongReply(execution.seed, length, execution.spec().isWrite(), isString).encode());
  }

  /**
   * Whether the current command may have found its group by an older map than its batch names: the
   * parts of a transaction are made at its beginning, and some are sent rounds later.
   */
  private boolean isRoutedEarlier(CommandSpec spec) {
    return compound.isPart(spec) && !compound.isOfAllKeys(spec, execution.args())
        || spec == compound.trial();
  }

  /** Whether the current command is left for a later batch; its reply then says so. */
  private boolean isDeferred(int runFlags, boolean isSpent) {
    boolean deferred =
        (runFlags & CommandCodec.DEFERRABLE) != 0
            && (isSpent || replies.charge() > KEPT_REPLIES_ENOUGH);
    if (deferred) {
      reply.raw(RunReply.notTried());
    }
    return deferred;
  }

  /** Whether the current command of a run cannot be executed at once; its reply then says so. */
  private boolean isNotTried(CommandSpec spec, int flags, int runFlags, boolean stopped, long now) {
    boolean notTried =
        (stopped && (runFlags & CommandCodec.FOLLOWS) != 0)
            || redirected
            || (slots.table().mustCheck(epoch)
                && slots.firstRedirected(spec, execution.args(), flags, epoch) >= 0)
            || (!transactions.locks().isIdle() && lockedKeys.mustWait(execution, spec, now));
    if (notTried) {
      reply.raw(RunReply.notTried());
    }
    return notTried;
  }

  /** Whether the current plain read must follow a reserved write; its reply then says so. */
  private boolean isHidden(CommandSpec spec, int flags) {
    if (!strong || !runs.hides(spec, flags, execution.args(), applied)) {
      return false;
    }
    reply.raw(LockWait.ORDER);
    return true;
  }

  private void addReply(CommandSpec spec, int room, boolean changed) {
    if (changed) {
      replies.addChanged(reply);
    } else if (spec.isWrite()) {
      alike &= execution.result.isAlike();
      replies.add(reply, execution.result.ownBytes());
    } else {
      boolean keep = replies.charge() < room - Sessions.REPLY_BYTES_MAX / 2;
      replies.addRead(reply, keep, sessions.longReadsRoom());
    }
  }

  private String outOfMemory(CommandSpec spec) {
    boolean aborts = compound.isTransaction(spec, execution.args());
    return aborts ? ABORTED + CommandErrors.OUT_OF_MEMORY : CommandErrors.OUT_OF_MEMORY;
  }

  /** What was sent of slots on their way is no longer true when any key may have changed. */
  private void noteAllChanged() {
    if (execution.changes.takeAllChanged()) {
      slots.flushed();
    }
  }

  /** Whether the current command waits for a transaction; its reply then says so. */
  private boolean waits(CommandSpec spec, int flags, long now, int place) {
    if (transactions.locks().isIdle() && !compound.isPart(spec)) {
      return false;
    }
    if (slots.rules().isDraining() && compound.isPart(spec)) {
      reply.raw(Refusal.MOVED.reply());
      return true;
    }
    long id = session == 0 ? 0 : mix(session + mix(seq * 0x9e3779b97f4a7c15L + place)) | 1;
    return lockedKeys.waits(execution, spec, flags, session, id, now);
  }

  /** Carries out what has waited for a transaction that has just ended. */
  private void goOn(long now, long seed) {
    while (!transactions.locks().isIdle()
        && lockedKeys.resume(execution, commands, this::movedNow, now, mix(seed))) {
      noteAllChanged();
      if (blocked.hasChanged()) {
        commands.wake(execution);
      }
    }
  }

  /** What a command is answered whose slot has left while it waited; null when none has. */
  private byte[] movedNow(CommandSpec spec, Args args, int flags) {
    boolean looks = spec.hasKeys() || slots.table().mustCheck(Long.MAX_VALUE);
    int slot = looks ? slots.firstRedirected(spec, args, flags, Long.MAX_VALUE) : -1;
    return slot < 0 ? null : compound.isPart(spec) ? Refusal.MOVED.reply() : Moved.reply(slot);
  }

  /** Whether the current command is not for this group; its reply then says so. */
  private boolean isRedirected(CommandSpec spec, int flags) {
    if (compound.endsPart(spec)) {
      return false; // keys that are locked have not moved, and are to be free again
    }
    Args args = execution.args();
    int slot =
        redirected
            ? Moved.FOLLOWS
            : compound.isOfAllKeys(spec, args)
                ? Slots.COUNT
                : slots.firstRedirected(spec, args, flags, epoch);
    if (slot < 0) {
      return false;
    }
    if (compound.isPart(spec)) { // the transaction begins again, and nothing else need wait for it
      reply.raw(Refusal.MOVED.reply());
      return true;
    }
    redirected |= spec.isWrite() || (flags & CommandCodec.ORDERED_READ) != 0;
    reply.raw(Moved.reply(slot));
    return true;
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
    keyspace.forgetExpirySeen();
    redirected = false;
    epoch = batchOrigin.epoch();
    since = batchOrigin.since();
    strong = batchOrigin.strong();
    applied = batchOrigin.position().appliedIndex();
    execution.unixAhead(unixAhead);
    session = 0;
    awaited = true;
    readSeed = mix(readSeed + now);
    // The keys of an open transaction no longer have their committed values.
    boolean waits = locks || transactions.open() != null;
    run(batch, READ_REPLIES_ENOUGH, 0, now, readSeed, false, waits);
    // A key looked expired by this machine's clock, though no entry of the log is that late yet: a
    // later leader with a slower clock could still show it. So the log's time must pass the expiry
    // before any reply is sent.
    if (keyspace.expirySeen() >= stamp) {
      events.readers().clear();
      events.misses().clear();
      return false;
    }
    notices.send(batchOrigin);
    lateReplies.heard(batchOrigin, now);
    batchOrigin.replyToReads(replies);
    return true;
  }

  @Override
  public long stamp() {
    return stamp;
  }

  @Override
  public long usedBytes() {
    return keyspace.usedBytes()
        + sessions.bytes()
        + watches.bytes()
        + blocked.bytes()
        + scripts.bytes()
        + uploads.bytes()
        + slots.rules().bytes()
        + transactions.bytes();
  }

  @Override
  public KeyCounts counts() {
    return execution.counts();
  }

  @Override
  public long keys() {
    return keyspace.size();
  }

  @Override
  public int sessions() {
    return sessions.size();
  }

  @Override
  public boolean isDue(long now) {
    return keyspace.nextExpiryHint() < keyspace.expiryTime(now)
        || keyspace.nextHidden(0) >= 0
        || slots.hasPagesToFree()
        || evictor.isDue()
        || uploads.hasAbandoned(now)
        || lateReplies.isAnyOverdue(now)
        || notices.isDue();
  }

  @Override
  public void evict(Eviction eviction) {
    evictor.evict(eviction, usedBytes());
  }

  @Override
  public boolean canEvict(EvictionPolicy policy) {
    return evictor.canEvict(policy);
  }

  @Override
  public boolean isUrgent() {
    return evictor.isUrgent();
  }

  @Override
  public void housekeeping(long now, LogPayload.Builder next) {
    boolean frees = slots.hasPagesToFree();
    sweep.propose(now, frees, next);
    if (!frees) { // what has gone already may be enough
      evictor.propose(now, next);
    }
    notices.tick(now, next);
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
    return lateReplies.hasChanges(now);
  }

  @Override
  public void beforeCommands(long now, LogPayload.Builder next) {
    next.addRouters(lateReplies.changes(now));
  }

  @Override
  public void tidy() {
    keyspace.tidy();
    longReplies.expire();
  }

  /**
   * The state beside keys and sessions, encoded.
   *
   * @param replies whether late replies are included that may differ between replicas
   */
  private List<byte[]> parts(boolean replies) {
    return KeyspaceSnapshot.parts(
        slots.table().write(),
        watches.write(),
        blocked.write(replies),
        transactions.isEmpty() ? new byte[0] : transactions.write(),
        settings.write(),
        mailboxes.write(),
        scripts.write(),
        scriptClock.write(),
        slots.rules().write(),
        uploads.write(),
        keyspace.writeDatabases());
  }

  @Override
  public boolean lacks(ClusterSettings ofGroups) {
    return settings.revision() < ofGroups.revision();
  }

  @Override
  public boolean lacks(SizeLimits sizes) {
    return !sizes.isNone() && !sizes.equals(uploads.limits());
  }

  @Override
  public boolean maySnapshot() {
    return transactions.open() == null;
  }

  @Override
  public SnapshotSource snapshot() {
    return new KeyspaceSnapshot(
        stamp, parts(true), sessions.write(), uploads.contents(), keyspace.snapshot());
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
        slots.slotsAtFirst());
  }

  @Override
  public DigestSource digest() {
    return new KeyspaceDigest(stamp, parts(false), sessions, keyspace.digestWalk());
  }

  @Override
  public void reset() {
    keyspace.clear();
    transactions.rest().recent().reset();
    transactions.rest().allChanged();
    loader = new KeyspaceSnapshot.Loader();
  }

  @Override
  public void load(byte[] block) {
    if (loader == null) {
      loader = new KeyspaceSnapshot.Loader();
    }
    if (block[0] == KeyspaceSnapshot.UPLOAD) {
      uploads.load(block, 1, block.length - 1);
    } else if (loader.block(block, keyspace)) {
      stamp = loader.stamp();
      slots.table().read(ByteBuffer.wrap(loader.part(0)));
      watches.read(loader.part(1));
      blocked.read(loader.part(2));
      byte[] parts = loader.part(3);
      if (parts.length > 0) {
        transactions.read(parts);
      } else {
        transactions.clear();
      }
      settings.read(loader.part(4));
      mailboxes.read(loader.part(5));
      scripts.read(loader.part(6));
      scriptClock.read(loader.part(7));
      slots.rules().read(loader.part(KeyspaceSnapshot.RULES_PART));
      uploads.read(loader.part(KeyspaceSnapshot.UPLOADS_PART));
      keyspace.readDatabases(loader.part(KeyspaceSnapshot.DATABASES_PART));
      sessions.read(loader.sessions());
      freshReply();
    }
  }

  @Override
  public void loaded() {
    if (loader == null || !loader.isComplete()) {
      throw new IllegalArgumentException("a snapshot without its head");
    }
    if (!uploads.isLoaded()) {
      throw new IllegalArgumentException("a snapshot without the bytes of an upload");
    }
    loader = null;
    keyspace.loadEnded();
    slots.loaded();
  }

  @Override
  public void inUse() {
    // no replies are sent
  }

  @Override
  public void close() {
    keyspace.close();
    uploads.clear();
    longReplies.clear();
  }
}
