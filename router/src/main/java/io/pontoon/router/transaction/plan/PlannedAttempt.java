package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.scatter.KeySplit;
import io.pontoon.router.scatter.ReplyRecipe;
import io.pontoon.router.transaction.Attempt;
import io.pontoon.router.transaction.PartRequest;
import io.pontoon.router.transaction.PrepareRound;
import io.pontoon.router.transaction.PrepareRound.Order;
import io.pontoon.router.transaction.TransactionBatch;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * One attempt of a batch of procedures, in three steps: lock, if an earlier attempt has met a
 * conflict; run the procedures against a {@link Planner}; prepare the plan in all its groups at
 * once. A {@link PrepareRound} takes the first and the last step.
 *
 * <p>A long plan does not wait for the last step. Its groups lock the keys of each chunk of calls,
 * validate and execute them, and undo them if the attempt is given up.
 *
 * <p>It waits for a lock only while it holds none in a group with a higher number, so there is no
 * deadlock: locks are taken in ascending order, and from then on neither trials nor prepares wait.
 */
final class PlannedAttempt extends Attempt<PlannedTransaction> {
  /** Groups abort a transaction that has sent no part for ten seconds. */
  private static final long RENEWAL_NANOS = 2_000_000_000;

  /**
   * By so much the groups' clocks and the delays of trials may differ and still show one instant.
   */
  private static final long CLOCK_SLACK_MILLIS = 50;

  /** A long plan locks its declared keys ahead of their use, unless it has more than these. */
  private static final int DECLARED_LOCKS_MAX = 1024;

  /** A trial's reply is copied into that of its command, and that into the procedure's result. */
  private static final int REPLY_COPIES = 3;

  /** A first prefetch waits for this time and so many trips, which a briefly locked key needs. */
  private static final long PATIENCE_NANOS = 50_000_000;

  private static final int PATIENCE_TRIPS = 6;

  private static final int USED_AT_ONCE_MAX = 1 << 20;

  private static final int IN_PLACE = PartHeader.HOLDS | PartHeader.IN_PLACE;
  private static final int COPIES = PartHeader.HOLDS | PartHeader.NO_ERRORS;

  private final PlannedBatch history;
  private final RouteTable routes;
  private final Plan plan;
  private final Planner planner;

  /** By group: the keys that the client watches, and those to lock before planning. */
  private final Map<Integer, List<byte[]>> watched;

  private final Map<Integer, List<byte[]>> locks;

  private final List<Runnable> afterCommit = new ArrayList<>(0);
  private final List<Runnable> afterAbort = new ArrayList<>(0);
  private Runnable onGiveUp = () -> {};

  /** The client of the procedure that is running. */
  private Submitter caller;

  /** The place in the batch of the procedure that is running. */
  private int member;

  private Timing runningTiming = Timing.NONE;
  private boolean readsClock;
  private boolean isLong;
  private boolean isDistant;

  /** Null unless the first procedure has begun with a prefetch. */
  private FirstReads firstReads;

  /** Whether the plan has replies from {@link RecentValues} that no group has confirmed. */
  private boolean isGuessed;

  /** Whether groups have been asked to execute a chunk. */
  private boolean hasChunks;

  /** The replies of each group to a locked trial; null unless one is in flight. */
  private Map<Integer, byte[]> triedLocked;

  /** Identifies the call whose values are being fetched; null for none. */
  private Integer fetching;

  /** The parts of the current locking phase. */
  private IntFunction<PartRequest> holding = this::firstLocks;

  /** The last reply to a part that was not empty, as only that of a slice is. */
  private byte[] sliceReply;

  /** When the locks were last renewed, in monotonic nanoseconds. */
  private long lockedAt;

  private final LockTimer lockTimer;

  PlannedAttempt(
      TransactionCoordinator coordinator,
      TransactionBatch<PlannedTransaction> batch,
      PlannedBatch history) {
    super(coordinator.endings(), batch);
    this.history = history;
    this.lockTimer = new LockTimer(context.loop);
    this.routes = context.routes();
    account.copies(REPLY_COPIES);

    this.plan =
        new Plan(
            history.ownWrites(),
            new ListedKeys(context.rows.table()),
            mayStream(),
            history.locksAll());
    this.planner = new Planner(context, this, plan, routes);
    this.watched = KeySplit.byGroup(first.watched, routes);
    this.locks =
        history.locksAll()
            ? Map.of()
            : KeySplit.byGroup(history.locks().stream().map(ByteBuffer::array).toList(), routes);
  }

  Submitter caller() {
    return caller;
  }

  Timing runningTiming() {
    return runningTiming;
  }

  int[] groups() {
    return first.session.groups();
  }

  /** Whether groups execute chunks and slices, and return several replies of a trial. */
  boolean mayStream() {
    return routes.map().version() >= ClusterVersion.LONG_SCRIPTS;
  }

  boolean isHandedOver() {
    return first.isHandedOver;
  }

  boolean locksAll() {
    return history.locksAll();
  }

  void lockAll() {
    giveUp(history::lockAll);
  }

  boolean locksCluster() {
    return history.locksCluster();
  }

  void lockCluster() {
    giveUp(history::lockCluster);
  }

  long number() {
    return round.number();
  }

  void afterAbort(Runnable action) {
    afterAbort.add(action);
  }

  void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  boolean mayAssume(CommandSpec spec) {
    return history.mayAssume(spec);
  }

  void onGiveUp(Runnable action) {
    onGiveUp = action;
  }

  void readsClock() {
    readsClock = true;
  }

  boolean isOverMemory() {
    return history.isOverMemory();
  }

  /** See {@link Planner#beginDistant}. Later members often need no trial, so they do not count. */
  boolean beginDistant() {
    boolean isFirstAndDistant =
        member == 0
            && !round.holdsKeys()
            && routes.map().version() >= ClusterVersion.SHARED_INSTANT
            && first.keys().keySet().stream()
                .map(key -> context.link(routes.groupOf(key.array())))
                .anyMatch(link -> link != null && link.readRound().isSlow());
    isDistant |= isFirstAndDistant;
    return isFirstAndDistant;
  }

  boolean isDistant() {
    return isDistant;
  }

  FirstReads firstReads() {
    firstReads = new FirstReads(history.recentValues(), this::isAtHand, history.mayGuess());
    return firstReads;
  }

  /** Whether the call has only declared keys, in a group that has a leader. */
  boolean isAtHand(Call call) {
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(call.spec, call.args); cursor.next(); ) {
      if (!first.keys().containsKey(ByteBuffer.wrap(call.args.bytes(cursor.index())))) {
        return false;
      }
    }
    GroupLink link = context.link(call.group);
    return !call.keys.isEmpty() && link != null && link.leader() != 0;
  }

  void guessed() {
    isGuessed = true;
    history.guessed();
  }

  void begin() {
    if (history.locksAll()) {
      Arrays.stream(locksCluster() ? routes.owners() : groups()).forEach(round::enlist);
    }
    locks.keySet().forEach(round::enlist);
    lock(
        Order.ASCENDING,
        this::firstLocks,
        () -> {
          shareInstant();
          run(0);
        });
  }

  /**
   * Commands must not run at a time before their keys were locked, when others could still read.
   */
  private void shareInstant() {
    if (routes.map().version() >= ClusterVersion.SHARED_INSTANT) {
      long lockedSince = context.loop.now();
      long slack = round.holdsKeys() ? 0 : CLOCK_SLACK_MILLIS;
      plan.shareInstant(() -> (context.loop.now() - lockedSince) / 1_000_000 + slack);
    }
  }

  private void lock(Order order, IntFunction<PartRequest> parts, Runnable then) {
    if (isOver()) {
      return;
    }
    holding = parts;
    round.lock(
        order,
        () -> {
          lockedAt = context.loop.now();
          lockTimer.answered();
          progressed();
          if (round.holdsKeys()) {
            lockTimer.start(this);
          }
          then.run();
        });
  }

  private PartRequest firstLocks(int group) {
    int flags =
        history.locksAll()
            ? PartHeader.HOLDS | PartHeader.ALL_KEYS
            : history.expectsChunks() ? IN_PLACE : PartHeader.HOLDS;
    return part(group, flags, new CommandList(), locks.getOrDefault(group, List.of()));
  }

  private PartRequest part(int group, int flags, CommandList commands, List<byte[]> keys) {
    List<byte[]> its = watched.getOrDefault(group, List.of());
    List<Long> watches = Collections.nCopies(its.size(), first.watch);
    return new PartRequest(flags, commands, keys, watches, its, first.session.resp3());
  }

  private CommandList planned(int group) {
    return plan.encode(group, plan.calls(group), true, context.compound);
  }

  /** Whether the plan is long, or its locks must be renewed. */
  boolean isChunkDue() {
    return plan.isChunkFull() && mayStream()
        || lockTimer.isStarted() && context.loop.now() - lockedAt > RENEWAL_NANOS;
  }

  /** Renews the locks, and has the groups execute the calls so far if they fill a chunk. */
  void sendChunk(Runnable then) {
    boolean isFull = plan.isChunkFull() && mayStream();
    Map<Integer, List<byte[]>> declared = isFull && !hasChunks ? declaredKeys() : Map.of();
    declared.keySet().forEach(round::enlist);
    if (isFull) {
      hasChunks = true;
      plan.groupsWithCalls().forEach(round::enlist);
    }
    lock(
        Order.NO_WAIT,
        group ->
            isFull && !plan.calls(group).isEmpty()
                ? part(group, IN_PLACE, planned(group), declared.getOrDefault(group, List.of()))
                : part(
                    group,
                    PartHeader.HOLDS,
                    new CommandList(),
                    declared.getOrDefault(group, List.of())),
        () -> {
          if (isFull) {
            plan.chunkExecuted();
          }
          then.run();
        });
  }

  /**
   * Locks the keys of these calls, and has their groups execute and undo them. {@code then} takes
   * the array of each group's replies.
   *
   * @param unnamed the further keys that a group's calls use
   */
  void tryLocked(
      Map<Integer, List<Call>> calls,
      IntFunction<List<byte[]>> unnamed,
      Consumer<Map<Integer, byte[]>> then) {
    calls.keySet().forEach(round::enlist);
    triedLocked = new HashMap<>();
    lock(
        Order.NO_WAIT,
        group ->
            calls.containsKey(group)
                ? part(
                    group,
                    COPIES,
                    plan.encode(group, calls.get(group), false, context.compound),
                    unnamed.apply(group))
                : part(group, COPIES, new CommandList(), List.of()),
        () -> {
          Map<Integer, byte[]> replies = triedLocked;
          replies.keySet().retainAll(calls.keySet());
          triedLocked = null;
          then.accept(replies);
        });
  }

  /** Whether the values of this call have proved too large to fetch; see {@link #fetches}. */
  boolean hasLargeValues(int call) {
    return history.hasLargeValues(call);
  }

  /** Names the call whose values are being fetched, by a hash of its arguments; null for none. */
  void fetches(Integer call) {
    fetching = call;
  }

  @Override
  protected boolean mayAvoidFetch() {
    return fetching != null && !history.hasLargeValues(fetching);
  }

  /**
   * Begins again so as to stage the values that are being fetched. Returns false, and does nothing,
   * if an attempt has already tried that.
   */
  boolean stageInstead() {
    boolean stages = mayAvoidFetch();
    if (stages) {
      giveUp(() -> history.largeValues(fetching, plan.keysOfAllChunks()));
    }
    return stages;
  }

  /** The first chunk locks them, so that none expires before the procedure comes to it. */
  private Map<Integer, List<byte[]>> declaredKeys() {
    if (history.locksAll()
        || first.keys().size() > DECLARED_LOCKS_MAX
        || routes.map().version() < ClusterVersion.SHARED_INSTANT) {
      return Map.of();
    }
    return KeySplit.byGroup(first.keys().keySet().stream().map(ByteBuffer::array).toList(), routes);
  }

  private PartRequest renewal(int group) {
    return part(group, PartHeader.HOLDS, new CommandList(), List.of());
  }

  /** See {@link Planner#lockForSlices}. */
  void lockJournal(int group, List<byte[]> keys, Runnable then) {
    if (history.locksAll()) {
      then.run();
    } else if (round.holdsKeys()) {
      lockAll(); // waiting for more keys now could deadlock
    } else {
      round.enlist(group);
      lock(Order.ASCENDING, only -> part(group, IN_PLACE, new CommandList(), keys), then);
    }
  }

  /** Has a group run a slice; {@code script} is empty but for the first. */
  void slice(int group, CommandList script, Consumer<byte[]> then) {
    lock(
        Order.NO_WAIT,
        each -> each == group ? part(group, IN_PLACE, script, List.of()) : renewal(each),
        () -> {
          ByteBuffer reply = ReplyScan.strings(sliceReply, 0).getFirst();
          then.accept(Arrays.copyOfRange(sliceReply, reply.position(), reply.limit()));
        });
  }

  @Override
  public PartRequest partFor(int group) {
    return round.isPreparing() ? part(group, 0, planned(group), List.of()) : holding.apply(group);
  }

  @Override
  public void onSending(int bytes) {
    lockTimer.sending(bytes);
  }

  @Override
  public void onGranted(int group, byte[] replies) {
    granted();
    if (triedLocked != null) {
      triedLocked.put(group, replies);
    } else if (ReplyScan.number(replies, 0) > 0) {
      sliceReply = replies;
    }
  }

  /** The procedure has run, or got a reply. */
  @Override
  protected void progressed() {
    lockTimer.progressed();
  }

  LockTimer lockTimer() {
    return lockTimer;
  }

  boolean isPlanning() {
    return !isOver() && !round.isPreparing();
  }

  @Override
  public void onOver() {
    lockTimer.stop();
  }

  /** Runs the procedures from this one on. */
  private void run(int next) {
    member = next;
    if (isOver()) {
      return;
    }
    if (member == batch.members().size()) {
      remember();
      return;
    }
    PlannedTransaction each = batch.members().get(member);
    caller = each.session;
    runningTiming = each.timing();
    long before = account.heap();
    each.procedure.run(
        planner,
        reply -> {
          each.reply = reply;
          if (holdOnly(before + reply.length)) {
            run(next + 1);
          }
        });
  }

  /** See {@link Planner#holdOnly}. */
  boolean holdOnly(long heap) {
    Failure refusal = account.trimTo(heap);
    if (refusal != null) {
      fail(refusal);
    }
    return refusal == null;
  }

  @Override
  protected boolean writes() {
    return plan.writes() || hasChunks || sliceReply != null;
  }

  /** Has the session of a client that numbers its writes keep the reply. */
  private void remember() {
    if (first.numbered == null) {
      prepare();
      return;
    }
    Args kept = first.numbered.remember(first.reply);
    planner.call(
        context.compound.remember(),
        (first.session.resp3() ? CommandCodec.RESP3 : 0) | CommandCodec.ALLOW_OOM,
        kept,
        true,
        reply -> {
          if (Arrays.equals(reply, kept.bytes(2))) {
            prepare();
          } else {
            fail(
                ReplyScan.isError(reply, 0)
                    ? Failure.ofReply(reply, 0)
                    : Failure.of("ERR the write was executed before"));
          }
        });
  }

  private void prepare() {
    if (readsClock && !isLong && !hasChunks && plan.writes() && history.lockForClock(plan.keys())) {
      giveUp(history::beginAgain);
      return;
    }

    // A later member begins to track the key only after the trial, and could miss a change.
    boolean sharesTrial = batch.members().size() > 1 && !plan.groups().isEmpty();
    boolean trialSuffices =
        !round.holdsKeys() && first.watch == 0 && plan.isSingleRead() && !sharesTrial;
    if (!trialSuffices) {
      plan.groupsWithCalls().forEach(round::enlist);
      watched.keySet().forEach(round::enlist);
    }
    round.prepare(round.groups(), round.holdsKeys() ? Order.NO_WAIT : Order.PARALLEL, this::commit);
  }

  private void commit() {
    if (isDistant && !hasChunks) {
      plan.groups().forEach(group -> history.recentValues().learn(plan.calls(group)));
    }
    batch.replied(account.heap());
    round.commit(
        routes.hasKeyspaceEvents() ? plan.eventOrder() : null,
        () -> batch.members().forEach(each -> each.sink.onReply(each.reply, 0, each.reply.length)));
    batch.release();
    afterCommit.forEach(Runnable::run);
  }

  /** Runs calls at their group's leader without effect; {@code then} takes the last one's reply. */
  void trial(int group, List<Call> calls, boolean checked, Consumer<byte[]> then) {
    send(group, calls, checked, trialSink(group, true, then, this::failed));
  }

  /** As a trial; {@code then} takes the replies that are returned, or none after an error. */
  void prefetch(int group, List<Call> calls, Consumer<byte[]> then) {
    send(group, calls, false, trialSink(group, true, then, _ -> then.accept(new byte[0])));
  }

  /** As a prefetch, for {@link FirstReads}; a group that is late gives no replies either. */
  void prefetchFirst(int group, List<Call> calls, Consumer<byte[]> then) {
    Runnable without =
        () -> {
          if (!isOver()) {
            then.accept(new byte[0]);
          }
        };
    OptionalReply reply =
        new OptionalReply(
            trialSink(group, firstReads.setsInstant(group), then, _ -> without.run()), without);
    GroupLink link = context.link(group);
    long trip = link == null ? 0 : link.readRound().shortestNanos();
    context.loop.later(PATIENCE_NANOS + PATIENCE_TRIPS * trip, reply::abandon);
    send(group, calls, false, reply);
  }

  private void send(int group, List<Call> calls, boolean checked, ReplySink sink) {
    if (isOver()) {
      return;
    }
    byte[] id =
        round.holdsKeys()
            ? ByteBuffer.allocate(Long.BYTES).putLong(round.number()).array()
            : new byte[0];
    plan.encode(group, calls, checked, context.compound)
        .write(context.compound, id, List.of(), context.args);
    lockTimer.sending(CommandCodec.sizeBound(context.args));
    GroupLink link = context.link(group);
    if (link == null) {
      moved(group);
    } else if (!context.read(link, context.compound.trial(), context.args, sink)) {
      fail(Failure.busy(group));
    }
  }

  /** {@code setsTime}: whether the trial's time may become that of the group's calls. */
  private ReplySink trialSink(
      int group, boolean setsTime, Consumer<byte[]> then, Consumer<Failure> rejected) {
    return answer(
        group,
        reply -> {
          int time = ReplyScan.afterLine(reply, 0);
          int ahead = ReplyScan.afterLine(reply, time);
          if (setsTime) {
            plan.tried(group, ReplyScan.number(reply, time), ReplyScan.number(reply, ahead));
          }
          first.session.answered();
          lockTimer.answered();
          proceed(Arrays.copyOfRange(reply, ReplyScan.afterLine(reply, ahead), reply.length), then);
        },
        rejected);
  }

  /** A long reply is used in a later turn, when no caller on the stack still holds its original. */
  private void proceed(byte[] reply, Consumer<byte[]> then) {
    if (reply.length <= USED_AT_ONCE_MAX) {
      then.accept(reply);
      return;
    }
    context.loop.later(
        0,
        () -> {
          if (!isOver()) {
            then.accept(reply);
          }
        });
  }

  /** See {@link Planner#detach}. */
  boolean detach() {
    isLong = true;
    if (batch.members().size() > 1) {
      fail(Failure.of("BUSY a long script holds its keys; not executed"));
    } else {
      batch.release();
    }
    return !isOver();
  }

  @Override
  protected void aborted() {
    if (isLong || hasChunks || history.expectsChunks()) {
      history.worked(lockTimer.progressedAt() - began);
    }
    onGiveUp.run();
    afterAbort.forEach(Runnable::run);
  }

  void restartDeadline() {
    batch.restartDeadline();
  }

  void tooLarge() {
    if (stageInstead()) {
      return;
    }
    fail(
        Failure.of(
            "ERR the script's commands are larger than 16 MiB, the most that one transaction may"
                + " bring; not executed"));
  }

  @Override
  protected void failed(Failure failure) {
    if (failure.is(Failure.Kind.TRYAGAIN)) {
      retry(PrepareRound.PAUSE_NANOS, failure);
    } else if (failure.is(Failure.Kind.OOM) && batch.members().size() == 1 && !isOverMemory()) {
      giveUp(history::overMemory);
    } else if (!failure.is(Failure.Kind.TOO_LARGE) || !stageInstead()) {
      fail(failure);
    }
  }

  @Override
  protected void conflict(int group) {
    if (isGuessed && !hasChunks) {
      firstReads.distrust();
      giveUp(history::beginAgain); // Trials are cheaper than locks, and may be enough.
      return;
    }
    if (hasChunks) {
      giveUp(() -> history.conflictOfChunks(plan.keysOfAllChunks()));
      return;
    }
    giveUp(() ->
        history.conflict(plan.keys(), history.locks().isEmpty() ? 0 : PrepareRound.PAUSE_NANOS));
  }

  @Override
  protected void stale(int group, int index) {
    Call call = index == Conditions.EXPIRED ? null : plan.calls(group).get(index);
    if (call != null
        && !isGuessed
        && (call.expected == Conditions.NO_ERROR || call.isInferred)
        && history.mayAssume(call.spec)) {
      giveUp(() -> history.distrust(call.spec));
    } else {
      conflict(group);
    }
  }

  @Override
  protected byte[] recipe(PlannedTransaction asked, int place, boolean isExec) {
    return ReplyRecipe.known(asked.replyAt(place));
  }
}
