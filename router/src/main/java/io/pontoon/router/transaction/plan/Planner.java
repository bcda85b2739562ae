package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionContext;
import io.pontoon.router.transaction.plan.Plan.Call;
import io.pontoon.router.transaction.transfer.Transfer;
import io.pontoon.router.transaction.transfer.TransferChooser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Answers the commands of a {@link Procedure} by trial runs and adds them to a {@link Plan}. A
 * trial is a read at a group's leader: it runs the planned writes to the same keys and then the
 * command, and undoes all of it. A command with keys in several groups is taken apart first. Owned
 * by one loop.
 */
public final class Planner {
  static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  /** In place of a reply that is too long to be remembered. */
  private static final byte[] NO_VALUE = "$-1\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int GUESSED_BYTES_MAX = 4096;

  private final TransactionContext context;
  private final PlannedAttempt attempt;
  private final Plan plan;
  private final LockedCalls locked;
  private final Checkpoints checkpoints;
  private final RouteTable routes;
  private final KeyCursor cursor = new KeyCursor();
  private final SplittableRandom seeds;
  private final Map<Integer, byte[]> lastReplies = new HashMap<>();
  private long trials;
  private boolean hasReadDeclared;

  Planner(TransactionContext context, PlannedAttempt attempt, Plan plan, RouteTable routes) {
    this.context = context;
    this.attempt = attempt;
    this.plan = plan;
    this.locked = new LockedCalls(this, attempt, plan, context);
    this.checkpoints = new Checkpoints(attempt, plan, context.rows);
    this.routes = routes;
    this.seeds = new SplittableRandom(context.randomness.nextLong());
  }

  public int clusterVersion() {
    return routes.map().effectiveVersion();
  }

  boolean hasKeyspaceEvents() {
    return routes.hasKeyspaceEvents();
  }

  public RedisVersion redisVersion() {
    return RedisVersion.of(routes.map().settings());
  }

  /**
   * Plans a command that groups carry out.
   *
   * @param flags of {@link CommandCodec}: protocol, database and {@link CommandCodec#ALLOW_OOM}
   * @param args must stay unchanged until the reply; keys have the names by which nodes know them
   * @param isReplyUsed if not, the command is assumed to succeed, which saves its trial. Should it
   *     fail when it is prepared, the procedure runs again and gets the error
   * @param then takes the reply, at once or in a later turn
   */
  public void call(
      CommandSpec spec, int flags, Args args, boolean isReplyUsed, Consumer<byte[]> then) {
    // The destination of RENAME or SMOVE gets a command that would be refused on its own.
    int allowed = spec.isWrite() && !spec.denyOom() ? CommandCodec.ALLOW_OOM : 0;
    allowed |= spec.across() == Across.MOVE_ELEMENT ? CommandCodec.ALLOW_FULL_DISK : 0;
    LinkedCommands.run(callsWith(flags | allowed), spec, args, isReplyUsed, then);
  }

  private Calls callsWith(int flags) {
    return new Calls() {
      @Override
      public void call(CommandSpec spec, Args args, boolean isReplyUsed, Consumer<byte[]> then) {
        callAsNamed(spec, flags, args, isReplyUsed, then);
      }

      @Override
      public boolean mayUpdate(String key) {
        return Planner.this.mayUpdate(key);
      }
    };
  }

  boolean mayUpdate(String key) {
    return attempt.caller().mayUpdate(key);
  }

  private void callAsNamed(
      CommandSpec spec, int flags, Args args, boolean isReplyUsed, Consumer<byte[]> then) {
    if (spec.isOfAllKeys() && !spec.isWrite()) {
      plan.beforeTrialOfAllKeys();
    }
    if (spec.isOfAllKeys() && !attempt.locksAll()) {
      attempt.lockAll();
    } else if (attempt.isChunkDue()) {
      attempt.sendChunk(() -> callAsNamed(spec, flags, args, isReplyUsed, then));
    } else if (inOneGroup(spec, flags, args) instanceof Call call) {
      callInOneGroup(call, isReplyUsed, then);
    } else if (spec.isOfAllKeys()
        && spec.isWrite()
        && attempt.isHandedOver()
        && maySkipTrial(spec)) {
      // Each later trial would repeat a flush, which groups refuse if they are large.
      finish(
          split(spec, flags, args),
          flags,
          OK,
          reply -> locked.execute(List.of(), () -> then.accept(reply)));
    } else if (spec.isOfAllKeys()) {
      callInParts(
          spec,
          flags,
          args,
          isReplyUsed,
          reply -> {
            plan.repliedForAllKeys(spec, flags, reply);
            then.accept(reply);
          });
    } else {
      callInParts(spec, flags, args, isReplyUsed, then);
    }
  }

  /** The call, with a copy of the arguments, if one group has all that it needs; else null. */
  Call inOneGroup(CommandSpec spec, int flags, Args args) {
    if (!spec.hasKeys() || spec.across() == Across.PATTERNS || !spec.hasWholeKeys(args.count())) {
      return null;
    }
    int group = -1;
    for (cursor.reset(spec, args); cursor.next(); ) {
      int its = routes.groupOf(cursor.slot(routes.rules()));
      if (group >= 0 && its != group) {
        return null;
      }
      group = its;
    }
    return group < 0 ? null : new Call(group, spec, flags, args.copy(), seeds.nextLong());
  }

  private void callInOneGroup(Call call, boolean isReplyUsed, Consumer<byte[]> then) {
    if (routes.hasKeyspaceEvents()) {
      plan.eventOrder().add(call.spec, call.args, routes.rules());
    }
    if (locked.areNeeded(CommandCodec.sizeBound(call.args))) {
      locked.call(call, then);
      return;
    }
    boolean isAssumed = !isReplyUsed && maySkipTrial(call.spec);
    if (isAssumed) {
      assume(call);
    }
    byte[] reply = isAssumed ? OK : knownReply(call);
    if (plan.isTooLarge()) {
      attempt.tooLarge();
    } else if (reply != null) {
      then.accept(reply);
    } else {
      checkpoints.before(call, () -> tryOne(call, then));
    }
  }

  /** A call that the plan does not keep needs its trial, because nothing else would fail. */
  private boolean maySkipTrial(CommandSpec spec) {
    return attempt.mayAssume(spec) && plan.keeps(spec);
  }

  private void assume(Call call) {
    plan.predict(call);
    call.expected = Conditions.NO_ERROR;
    plan.add(call);
  }

  /** The reply to a call that needs no trial of its own; else null, and it is not yet planned. */
  private byte[] knownReply(Call call) {
    byte[] inferred = attempt.mayAssume(call.spec) ? plan.addInferred(call) : null;
    if (inferred != null) {
      return inferred;
    }
    Call expected = plan.predict(call);
    byte[] cached = plan.cachedReply(call);
    if (cached != null || expected == null || expected.reply == null) {
      return cached;
    }
    plan.add(call);
    replied(call, expected.reply);
    return expected.reply;
  }

  private void callInParts(
      CommandSpec spec, int flags, Args args, boolean isReplyUsed, Consumer<byte[]> then) {
    TransactionParts parts = split(spec, flags, args);
    if (mayFailInPart(spec, parts)) {
      new StreamProbes(this, context.rows.table(), spec, flags, args)
          .run(() -> finish(parts, flags, null, then), then);
    } else if (!needsValues(spec, args, parts)) {
      finish(
          parts,
          flags,
          !isReplyUsed && !spec.isOfAllKeys() && maySkipTrial(spec) ? OK : null,
          then);
    } else if (NewKeysProbe.suits(spec, parts) && maySkipTrial(spec)) {
      new NewKeysProbe(this, context.rows.table(), spec, flags, args)
          .run(reply -> finish(parts, flags, reply, then), then);
    } else {
      callWithValues(spec, flags, args, parts, then);
    }
  }

  /** Fetches the values or elements that a command needs, or stages values that are too large. */
  private void callWithValues(
      CommandSpec spec, int flags, Args args, TransactionParts parts, Consumer<byte[]> then) {
    Transfer transfer = transfer(spec, flags, args, parts);
    if (!TransferChooser.fetches(transfer) || !locked.arePossible()) {
      ask(transfer, parts, flags, then);
      return;
    }
    int hash = spec.id();
    for (cursor.reset(spec, args); cursor.next(); ) {
      hash = 31 * hash + Arrays.hashCode(args.bytes(cursor.index()));
    }
    boolean writesMany =
        TransactionParts.writesEachKey(spec)
            && parts.keyWeight() > TransactionParts.ASSIGNED_KEYS_MAX;
    if ((writesMany || attempt.hasLargeValues(hash)) && locked.transfer(spec, flags, args, then)) {
      return;
    }
    attempt.fetches(hash);
    ask(
        transfer,
        parts,
        flags,
        reply -> {
          if (!(Signal.of(reply) instanceof Signal.TooLarge) || !attempt.stageInstead()) {
            attempt.fetches(null);
            then.accept(reply);
          }
        });
  }

  TransactionParts split(CommandSpec spec, int flags, Args args) {
    TransactionParts parts = TransactionParts.none(routes, attempt.groups());
    parts.join(spec, flags, args, context.compound);
    return parts;
  }

  /** Whether it is an XREADGROUP, which must read no stream if that of one group is missing. */
  static boolean mayFailInPart(CommandSpec spec, TransactionParts parts) {
    return spec.changesReadKeys() && parts.parts().size() > 1;
  }

  static boolean needsValues(CommandSpec spec, Args args, TransactionParts parts) {
    return parts.carriesData()
        || SortSyntax.hasPatterns(spec, args)
        || TransactionParts.canBeVetoed(spec) && parts.parts().size() > 1;
  }

  Transfer transfer(CommandSpec spec, int flags, Args args, TransactionParts parts) {
    return new TransferChooser(context.rows, spec, args, isResp3(flags)).choose(parts, null);
  }

  /** The last short reply of a trial for a part with this command; null if there was none. */
  byte[] lastReply(CommandSpec spec) {
    return lastReplies.get(spec.id());
  }

  /** Lets the loop do other work, then goes on. */
  public void pause(Runnable then) {
    if (attempt.isChunkDue()) {
      attempt.sendChunk(then);
    } else {
      later(then);
    }
  }

  /** As {@link #pause}, and nothing is sent to the groups meanwhile. */
  public void later(Runnable then) {
    attempt.progressed();
    Timing ownTiming = timing();
    context.loop.later(0, () -> ownTiming.execute(then));
  }

  /** That of the command whose procedure is running. */
  public Timing timing() {
    return attempt.runningTiming();
  }

  /** The Unix time at a group when it tried the run's first call, in ms; 0 before that. */
  public long unixMillis() {
    return plan.instant();
  }

  /** How many calls have needed a round trip of their own. */
  public long trials() {
    return trials;
  }

  public boolean mayPrefetch() {
    return attempt.mayStream();
  }

  /** Only if it {@link #mayPrefetch}. */
  public Prefetch prefetch() {
    return new Prefetch(this, attempt, plan, null);
  }

  /**
   * To be called before its first call by a procedure that is its transaction's only one. Returns
   * whether a group of its declared keys is so distant that {@link #prefetchFirst} saves time.
   */
  public boolean beginDistant() {
    return attempt.beginDistant();
  }

  /** A prefetch of calls on the declared keys; only after {@link #beginDistant} has agreed. */
  public Prefetch prefetchFirst() {
    return new Prefetch(this, attempt, plan, attempt.firstReads());
  }

  /** Whether a distant run has needed a group's reply to a call on its declared keys. */
  public boolean hasReadDeclared() {
    return hasReadDeclared;
  }

  private void replied(Call call, byte[] reply) {
    plan.replied(call, reply);
    if (attempt.isDistant() && attempt.isAtHand(call)) {
      hasReadDeclared = true;
      call.reply = reply.length <= RecentValues.BYTES_MAX ? reply : NO_VALUE;
    }
  }

  /**
   * Makes the groups' keys show the calls so far, for a read that cannot be a trial. All keys of
   * the cluster are locked, for which the run may begin again. Returns false, and does nothing, if
   * a call flushes or swaps databases.
   */
  public boolean showWrites(Runnable then) {
    if (plan.writesAllKeys()) {
      return false;
    }
    if (!attempt.locksCluster()) {
      attempt.lockCluster();
    } else if (plan.endChunkOfWrites()) {
      attempt.sendChunk(then);
    } else {
      then.run();
    }
    return true;
  }

  /** The number by which groups know this run's transaction. */
  public long transaction() {
    return attempt.number();
  }

  /** Adds something to do if this run is given up. */
  public void afterAbort(Runnable action) {
    attempt.afterAbort(action);
  }

  /** Adds something to do when this run has been committed. */
  public void afterCommit(Runnable action) {
    attempt.afterCommit(action);
  }

  /** Gives the run up, and begins it again with all keys locked. */
  public void lockAll() {
    attempt.lockAll();
  }

  /**
   * Locks the declared keys of a script request, and its group's undo journal. A procedure that
   * does so makes no calls.
   */
  public void lockForSlices(int group, CommandSpec row, Args request, Runnable then) {
    List<byte[]> keys = new ArrayList<>();
    for (cursor.reset(row, request); cursor.next(); ) {
      keys.add(request.bytes(cursor.index()));
    }
    attempt.lockJournal(group, keys, then);
  }

  /** Has the group begin that script; {@code then} takes its reply or a {@code ScriptRefusal}. */
  public void firstSlice(
      int group, CommandSpec row, int flags, Args request, Consumer<byte[]> then) {
    CommandList script = new CommandList();
    if (script.add(row, flags, request)) {
      attempt.slice(group, script, then);
    } else {
      attempt.tooLarge();
    }
  }

  /** Has the group continue it. */
  public void nextSlice(int group, Consumer<byte[]> then) {
    attempt.slice(group, new CommandList(), then);
  }

  /**
   * The procedure takes long, so nobody is to wait for it in this router. Returns whether the run
   * goes on; if not, it begins again by itself.
   */
  public boolean detach() {
    return attempt.detach();
  }

  /** The procedure reads the router's clock, so its place among other writers matters. */
  public void readsClock() {
    attempt.readsClock();
  }

  /** Sets what is done should the run be given up, in place of what was set before. */
  public void onGiveUp(Runnable action) {
    attempt.onGiveUp(action);
  }

  /** Whether a group has refused an earlier run for lack of memory. */
  public boolean isOverMemory() {
    return attempt.isOverMemory();
  }

  /** What the commands planned so far take on the heap, about. */
  public long heapBytes() {
    return plan.heapBytes();
  }

  /** The heap of the replies that the run holds. Each reply to a call is added to it. */
  public long heldBytes() {
    return attempt.account().heap();
  }

  /**
   * Sets {@link #heldBytes}, once a procedure has used its replies. Returns false, and ends the run
   * with an error, if the router has no room for so much.
   */
  public boolean holdOnly(long heap) {
    return attempt.holdOnly(heap);
  }

  /** Adds to {@link #heldBytes} if the router has room now, and returns whether it had. */
  public boolean tryHold(long more) {
    return attempt.account().resize(heldBytes() + more) == null;
  }

  /** As {@link #tryHold}, without the further room that replies get which have arrived already. */
  public boolean tryReserve(long more) {
    return attempt.account().reserveMore(more);
  }

  /** Whether {@link #tryHold} would succeed in an idle router. */
  public boolean couldHold(long more) {
    return context.loop.clusterClient().large().couldTake(heldBytes() + more);
  }

  /** The failure for a run that needs so much more heap, although it never {@link #couldHold}. */
  public Failure tooMuch(long more) {
    return context.loop.clusterClient().large().failure(heldBytes() + more);
  }

  /** Whether the router could hold so many more bytes for the run now. */
  public boolean mayHold(long bytes) {
    return context.loop.clusterClient().large().mayPark(bytes);
  }

  /** Whether the run has been given up. */
  public boolean isOver() {
    return attempt.isOver();
  }

  /** Gives the run up and begins it again after so many nanoseconds, or fails at its deadline. */
  public void retry(long nanos, String error) {
    attempt.retry(nanos, Failure.of(error));
  }

  /** Gives the transaction its whole deadline again. */
  public void restartDeadline() {
    attempt.restartDeadline();
  }

  /**
   * Gives this run up, and begins again after a pause; past the deadline the answer is {@code
   * late}.
   */
  public void retry(long nanos, Failure late) {
    attempt.retry(nanos, late);
  }

  /** Ends the procedure with an error, and nothing done. */
  public void cancel(String error) {
    attempt.fail(Failure.of(error));
  }

  /**
   * As {@link #cancel}, if the replies that the procedure has had still hold. Trials take no locks,
   * so it may have been misled by a mixture of states; then it runs again.
   */
  public void exceeded(Failure error) {
    List<Integer> groups = List.copyOf(plan.groups());
    Runnable checked = new Countdown(groups.size() + 1, () -> attempt.fail(error));
    for (int group : groups) {
      attempt.trial(group, plan.calls(group), true, reply -> checked.run());
    }
    checked.run();
  }

  private static boolean isResp3(int flags) {
    return (flags & CommandCodec.RESP3) != 0;
  }

  /** Plans the parts' commands; {@code reply}: null when it is to be made of theirs. */
  private void finish(TransactionParts parts, int flags, byte[] reply, Consumer<byte[]> then) {
    if (parts.eventOrder() != null) {
      plan.eventOrder().add(parts.eventOrder());
    }
    if (reply == null) {
      tryParts(
          parts,
          flags,
          () -> {
            ReplyComposer writer = new ReplyComposer(context.writer(isResp3(flags)));
            parts.replies().write(false, context.randomness, writer);
            parts.parts().forEach(Part::forgetReplies);
            then.accept(writer.toBytes());
          });
      return;
    }
    boolean isLarge = locked.areNeeded(parts);
    for (Part part : parts.parts()) {
      calls(part, flags).forEach(this::assume);
    }
    if (isLarge && parts.fits() && plan.endChunkOfWrites()) {
      attempt.sendChunk(() -> then.accept(reply));
    } else if (fits(parts)) {
      then.accept(reply);
    }
  }

  private boolean fits(TransactionParts parts) {
    boolean fits = parts.fits() && !plan.isTooLarge();
    if (!fits) {
      attempt.tooLarge();
    }
    return fits;
  }

  List<Call> calls(Part part, int flags) {
    List<Call> calls = new ArrayList<>(1);
    part.commands.forEach(
        context.compound,
        (spec, args) -> calls.add(new Call(part.group, spec, flags, args, seeds.nextLong())));
    return calls;
  }

  /** Answers the transfer's reads by trials, then plans what it decides. */
  private void ask(Transfer transfer, TransactionParts parts, int flags, Consumer<byte[]> then) {
    transfer.ask();
    tryParts(
        parts,
        flags,
        () -> {
          byte[] error = transfer.expectsErrors() ? null : firstError(parts);
          if (error != null) {
            then.accept(error);
          } else {
            take(transfer.next(), transfer, parts, flags, then);
          }
        });
  }

  /** Null unless the first reply of some part is an error. */
  static byte[] firstError(TransactionParts parts) {
    for (Part part : parts.parts()) {
      int first = part.replies.length == 0 ? 0 : ReplyScan.afterLine(part.replies, 0);
      if (first < part.replies.length && ReplyScan.isError(part.replies, first)) {
        return Arrays.copyOfRange(part.replies, first, ReplyScan.after(part.replies, first));
      }
    }
    return null;
  }

  private void take(
      Transfer.Step step,
      Transfer transfer,
      TransactionParts parts,
      int flags,
      Consumer<byte[]> then) {
    switch (step) {
      case Transfer.Decided decided -> finish(parts, flags, decided.reply(), then);
      case Transfer.NeedsKeys _ -> ask(transfer, parts, flags, then);
      case Transfer.Evaluate(Args command) ->
          attempt.evaluate(
              parts.parts().iterator().next().group,
              isResp3(flags),
              command,
              result -> take(transfer.resume(result), transfer, parts, flags, then));
      case Transfer.AskAgain _, Transfer.Stage _ ->
          throw new IllegalStateException("values are not staged while planning");
    }
  }

  /** Gets the replies of all parts: the groups at once, and in each one command after the other. */
  private void tryParts(TransactionParts parts, int flags, Runnable then) {
    if (locked.areNeeded(parts)) {
      locked.call(parts, flags, then);
      return;
    }
    if (!fits(parts)) {
      return;
    }
    Runnable replied = new Countdown(parts.parts().size(), then);
    for (Part part : List.copyOf(parts.parts())) {
      ReplyComposer replies = new ReplyComposer(new RespWriter(64));
      replies.writer().array(part.commands.count());
      tryEach(
          calls(part, flags).iterator(),
          replies,
          () -> {
            part.replies = replies.toBytes();
            replied.run();
          });
    }
  }

  private void tryEach(Iterator<Call> calls, ReplyComposer replies, Runnable then) {
    while (calls.hasNext()) {
      Call call = calls.next();
      byte[] cached = knownReply(call);
      if (cached == null) {
        checkpoints.before(
            call,
            () ->
                tryOne(
                    call,
                    reply -> {
                      if (reply.length <= GUESSED_BYTES_MAX) {
                        lastReplies.put(call.spec.id(), reply);
                      }
                      replies.add(reply);
                      tryEach(calls, replies, then);
                    }));
        return;
      }
      replies.add(cached);
    }
    then.run();
  }

  private void tryOne(Call call, Consumer<byte[]> then) {
    List<Call> calls = plan.writesBefore(call);
    trials++;
    plan.repeated(calls.size());
    calls.add(call);
    plan.add(call);
    if (plan.isTooLarge()) {
      attempt.tooLarge();
      return;
    }
    attempt.trial(
        call.group,
        calls,
        false,
        reply -> {
          replied(call, reply);
          then.accept(reply);
        });
  }
}
