package io.pontoon.node.command.internal;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.script.CallSteps;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.ScriptRun;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.command.Work;
import io.pontoon.node.transaction.LockTable;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One script as a replica runs it, within one entry of the log. When it cannot be finished here,
 * its {@link ScriptScope} undoes all that it did. A {@link SlicedScript} is resumed instead.
 */
final class AppliedScript {
  /** Its calls may touch so many bytes of the keyspace for each step of its budget. */
  private static final int TOUCHED_OF_STEP = 128;

  private static final long REPORTED_STEPS = 250_000;
  private static final long STEPS_OF_ELEMENT = 10;

  /** With fewer steps spent on keys, a script that exceeds its budget is cheaper in a router. */
  private static final long KEY_STEPS_SLICED = 10_000;

  /** KEYS cannot be sliced; over more keys only the leader runs it, in a router's trial. */
  private static final long LISTED_KEYS_MAX = 65_536;

  private final CommandRunner commands;
  private final Invocation invocation;
  private final Permissions permissions;
  private final SlicedScript sliced;
  private final SplittableRandom random;
  private final KeyNames keyNames = new KeyNames();
  private final KeyCursor cursor = new KeyCursor();
  private final LockTable locks;

  /** See {@link ScriptRequest#WHOLE_GROUP}. */
  private final boolean hasWholeGroup;

  /** Whether no key need be checked: the group owns all slots, and nothing is locked. */
  private final boolean reachesAllKeys;

  private final boolean isOfVersion7;
  private final boolean isTimed;
  private final long sentMicros;

  private final boolean returnsMessages;

  /** Bytes of its arguments if they came in pieces: it may hold them and pass them on for free. */
  private final long uploaded;

  private Execution x;
  private ScriptScope scope;
  private ScriptRun run;

  /** Lua's steps in earlier slices. The other counts begin anew with each slice. */
  private long stepsBefore;

  private int callsOnKeys;

  /** Null until the script uses another key than its first. */
  private Set<ByteBuffer> declared;

  private BitSet slots;
  private int database;
  private int calls;
  private long bytes;
  private long elements;
  private long touched;

  /** The most that one call has touched. That one is free: it would cost as much anywhere. */
  private long touchedMost;

  private boolean mayGrow;

  /** A full disk lets a script go on once it has deleted or moved something. */
  private boolean hasWritten;

  /**
   * What its calls have added to the disk, less its arguments and what it has read. So it may move
   * any amount of data, as a worker does with due jobs, but may not create much.
   */
  private long addedBytes;

  /** What its calls have replied. It may store that again before it removes the original. */
  private long readBytes;

  /** The step at which it stops looking for more missing slots; see {@link #skip}. */
  private long explorationEnd = Long.MAX_VALUE;

  AppliedScript(
      Execution x,
      ScriptScope scope,
      CommandRunner commands,
      Invocation invocation,
      Permissions permissions) {
    this.x = x;
    this.scope = scope;
    this.random = new SplittableRandom(x.seed);
    this.commands = commands;
    this.invocation = invocation;
    this.permissions = permissions;
    this.sliced = scope.sliced();
    this.uploaded = sliced == null && x.isUploaded() ? CommandCodec.sizeBound(x.args) : 0;
    this.isOfVersion7 = ScriptRequest.has(x.args, ScriptRequest.VERSION_7);
    this.isTimed = ScriptRequest.has(x.args, ScriptRequest.TIMED);
    this.sentMicros = isTimed ? ScriptRequest.sentMicros(x.args) : 0;
    this.locks = x.transactions.locks();
    this.addedBytes = -CommandCodec.sizeBound(x.args);
    this.database = x.database();
    this.mayGrow = !scope.group().isOverMemory() || invocation.allowsOom();
    this.hasWholeGroup = ScriptRequest.has(x.args, ScriptRequest.WHOLE_GROUP);
    this.returnsMessages = ScriptRequest.has(x.args, ScriptRequest.RETURNS_MESSAGES);
    this.reachesAllKeys = hasWholeGroup && locks.isIdle() && scope.group().slots().ownsAll();
  }

  /** Writes the script's reply and returns null, or returns why it cannot be finished here. */
  ScriptRefusal run() {
    if (scope.group().isOverMemory() && invocation.needsMemory()) {
      x.reply.error(CommandErrors.OUT_OF_MEMORY);
      return null;
    }
    run =
        invocation.start(
            sliced == null ? Invocation.entryMemory(uploaded) : Invocation.SLICED_MEMORY,
            random.nextLong(),
            x.settings().followsRedis8(),
            x.settings().redisVersion());
    run.permit(permissions);
    run.knowsServer(isOfVersion7);
    if (!x.acceptsNewOptions()) {
      run.clusterVersion(ClusterVersion.EXTENDED_COMMANDS - 1);
    }
    if (sliced != null) {
      indexDeclaredKeys(); // the request's arguments are gone after the first slice
      sliced.started(this);
    }
    return proceed();
  }

  /** As {@link #run}, for the next slice. */
  ScriptRefusal resume(Execution next, ScriptScope slice) {
    x = next;
    scope = slice;
    stepsBefore = run.steps();
    calls = 0;
    bytes = 0;
    elements = 0;
    touched = 0;
    touchedMost = 0;
    if (x.settings().growth().room().disk() > 0) {
      addedBytes = Math.min(addedBytes, 0); // The leader has measured the room anew.
    }
    return proceed();
  }

  private ScriptRefusal proceed() {
    boolean resp3 = x.reply.resp3();
    ScriptRefusal refusal = finish();
    if (scope.lacksSlots()) {
      refusal = ScriptRefusal.NOT_LOCAL;
    }
    if (refusal == null && sliced == null) {
      refusal = scope.checkGrowth(0);
    }
    if (sliced == null
        && (refusal == ScriptRefusal.OVER_BUDGET || refusal == ScriptRefusal.TOO_LONG)) {
      scope.group().overrun();
      x.work().add(x.settings().countsAllWork() ? Work.of(touched, calls) : 0);
    }
    x.reply.protocol(resp3);
    if (refusal != null) {
      return refusal;
    }
    scope.spend(steps() + (touched - touchedMost) / TOUCHED_OF_STEP);
    run.writeResult(x.reply);
    return x.result.fits(0) ? null : ScriptRefusal.OVER_BUDGET;
  }

  private long steps() {
    return run.steps()
        - stepsBefore
        + elements * STEPS_OF_ELEMENT
        + CallSteps.of(calls, Math.max(0, bytes - uploaded));
  }

  /** Runs the script to its end; returns null, or why that cannot be here. */
  private ScriptRefusal finish() {
    int begin = x.reply.length();
    while (true) {
      long left = Math.min(scope.budget(), explorationEnd) - steps();
      ScriptRun.State state = left > 0 ? runLua(left) : ScriptRun.State.PAUSED;
      if (state == ScriptRun.State.OUT_OF_MEMORY && sliced != null) {
        return ScriptRefusal.OVER_BUDGET;
      }
      if (state != ScriptRun.State.CALL) {
        return state == ScriptRun.State.DONE ? null : overBudget();
      }
      if (touched - touchedMost > scope.budget() * TOUCHED_OF_STEP
          || (sliced != null && x.settings().growth().hasUsedHalfOfShare())) {
        return overBudget();
      }
      if (!run.isPermitted() || isDeniedSort()) {
        return ScriptRefusal.DENIED;
      }
      calls++;
      bytes += CommandCodec.sizeBound(run.args());
      x.reply.protocol(run.resp3());
      ScriptRefusal refusal = call(run.command(), run.args());
      if (refusal != null) {
        return refusal;
      }
      bytes += x.reply.length() - begin;
      addedBytes -= x.reply.length() - begin;
      readBytes += x.reply.length() - begin;
      run.reply(x.reply.array(), begin, x.reply.length() - begin);
      x.reply.truncate(begin);
    }
  }

  /** Runs Lua for at most so many steps, and reports its progress to the lane. */
  private ScriptRun.State runLua(long steps) {
    long piece = x.settings().countsAllWork() ? REPORTED_STEPS : steps;
    long end = run.steps() + steps;
    ScriptRun.State state;
    do {
      long before = run.steps();
      state = run.run(Math.min(piece, end - before));
      x.keyspace.effort().report(run.steps() - before + CallSteps.of(1, 0));
    } while (state == ScriptRun.State.PAUSED && run.steps() < end);
    return state;
  }

  private ScriptRefusal overBudget() {
    long onKeys =
        CallSteps.of(callsOnKeys, 0) + elements * STEPS_OF_ELEMENT + touched / TOUCHED_OF_STEP;
    return sliced != null || hasWholeGroup && onKeys >= KEY_STEPS_SLICED
        ? ScriptRefusal.TOO_LONG
        : ScriptRefusal.OVER_BUDGET;
  }

  /** Writes the command's reply; returns null, or why it cannot be called here. */
  private ScriptRefusal call(CommandSpec spec, Args args) {
    String error = invocation.refusal(run, spec, args);
    if (error != null) {
      x.reply.error(error);
    } else if (spec.denyOom() && !mayGrow) {
      x.reply.error(CommandErrors.OUT_OF_MEMORY);
    } else if (spec.hasKeys() && spec.route() != CommandSpec.Route.ROUTER) {
      return callOnKeys(spec, args);
    } else if (spec.name().equals("time")) {
      scope.replyTime(isTimed ? scope.nextTime(sentMicros) : x.toUnix(x.now) * 1000);
    } else if (Publications.takes(spec)) {
      return publish(spec, args, run.isResultUsed());
    } else {
      return hasWholeGroup ? callWithoutKeys(spec, args) : ScriptRefusal.NOT_LOCAL;
    }
    return null;
  }

  /** A message that the group cannot take is dropped, as it would be after a planned script. */
  private ScriptRefusal publish(CommandSpec spec, Args args, boolean isResultUsed) {
    if (sliced != null) {
      sliced.published(CommandCodec.sizeBound(args));
    }
    int slot = ScriptScope.homeOf(spec, args, isOfVersion7);
    boolean isReturned = returnsMessages && slot == ChannelKind.SLOT;
    if (hasWholeGroup && !isReturned && scope.hasChannels(slot)) {
      record(spec, args, true, 0);
      if (scope.publish(spec, args, slot) != null) {
        x.reply.integer(0);
      }
    } else if (isResultUsed) {
      if (hasWholeGroup && (isReturned || !scope.hasChannels(slot))) {
        scope.lacks(slot, slot + 1);
      }
      return ScriptRefusal.NOT_LOCAL;
    } else {
      record(spec, args, false, 0);
      scope.deferred().add(spec, args);
      x.reply.integer(0);
    }
    return null;
  }

  private ScriptRefusal callWithoutKeys(CommandSpec spec, Args args) {
    String name = spec.name();
    if (name.equals("ping") && args.count() == 0) {
      x.reply.simple("PONG");
    } else if ((name.equals("ping") || name.equals("echo")) && args.count() == 1) {
      x.reply.bulk(args.array(), args.offset(0), args.length(0));
    } else if (name.equals("select") && Database.isNumber(args.text(0))) {
      database = Integer.parseInt(args.text(0));
      x.reply.ok();
    } else if (name.equals("dbsize") || name.equals("keys")) {
      return callOnAllKeys(spec, args, name.equals("keys") ? x.keyspace.size() : 0);
    } else {
      return ScriptRefusal.NOT_LOCAL;
    }
    return null;
  }

  /** The bytes that it touches are not counted: they depend on the replica's hash table. */
  private ScriptRefusal callOnAllKeys(CommandSpec spec, Args args, long keysVisited) {
    if (!reachesAllKeys) {
      // With too many keys, further slots would not help.
      return keysVisited > LISTED_KEYS_MAX && !scope.group().slots().ownsAll()
          ? ScriptRefusal.NOT_LOCAL
          : whyNotAllKeys();
    }
    scope.spend(keysVisited * STEPS_OF_ELEMENT);
    return scope.budget() > 0 && keysVisited <= LISTED_KEYS_MAX
        ? execute(spec, args)
        : ScriptRefusal.OVER_BUDGET;
  }

  private ScriptRefusal whyNotAllKeys() {
    if (!hasWholeGroup || sliced != null) {
      return ScriptRefusal.NOT_LOCAL;
    }
    return scope.group().slots().ownsAll() ? ScriptRefusal.LOCKED : scope.needsAllSlots();
  }

  private ScriptRefusal callOnKeys(CommandSpec spec, Args args) {
    Args named = keyNames.of(database, spec, args);
    ScriptRefusal refusal = reachesAllKeys ? null : checkKeys(spec, args, named);
    if (scope.lacksSlots() && (refusal != null || spec.isWrite())) {
      skip();
      return null;
    }
    if (refusal != null) {
      return refusal;
    }
    if (!hasWritten && DiskCheck.refuses(x, spec, named)) {
      return scope.fail(DiskEffect.DISK_FULL); // This also undoes its messages and its MULTI block.
    }
    addedBytes += DiskCheck.addedByCall(x, spec, named);
    if (DiskCheck.exceedsRoom(x, addedBytes)) {
      return scope.fail(DiskEffect.DISK_FULL);
    }
    hasWritten |= spec.isWrite();
    callsOnKeys++;
    long before = x.keyspace.traffic().touched();
    refusal = execute(spec, named);
    long its = x.keyspace.traffic().touched() - before;
    touched += its;
    touchedMost = Math.max(touchedMost, its);
    return refusal == null ? scope.checkGrowth(readBytes) : refusal;
  }

  /**
   * Answers a call of a script that will be refused for missing slots. The script goes on so that
   * the refusal can list more of them, which saves rounds if they are moved here. It takes at most
   * as many steps again, or the rest of its slice.
   */
  private void skip() {
    if (sliced == null) {
      explorationEnd = Math.min(explorationEnd, 2 * steps());
    }
    x.reply.nil();
  }

  /** Notes the slots that the group lacks, from the cursor's key on. */
  private ScriptRefusal missingFromCursor() {
    do {
      int slot = cursor.slot(x.keyspace.rules());
      if (!scope.group().slots().owns(slot)) {
        scope.lacks(slot, slot + 1);
      }
    } while (cursor.next());
    return ScriptRefusal.NOT_LOCAL;
  }

  /** The patterns of SORT may lead to keys that its user must not read. */
  private boolean isDeniedSort() {
    return hasWholeGroup
        && !permissions.isUnrestricted()
        && permissions.sortError(run.command(), run.args()) != null;
  }

  /** Returns null if all keys of the command are here and free. Declared keys are. */
  private ScriptRefusal checkKeys(CommandSpec spec, Args args, Args named) {
    if (!KeyReach.STANDARD.isExactByName(spec, args)) {
      return whyNotAllKeys();
    }
    for (cursor.reset(spec, args); cursor.next(); ) {
      int key = cursor.index();
      int slot = cursor.slot(x.keyspace.rules());
      boolean isOwned = hasWholeGroup && scope.group().slots().owns(slot);
      if (sliced != null && (isOwned || slots.get(slot))) {
        if (!sliced.lock(x, named.array(), named.offset(key), named.length(key))) {
          return ScriptRefusal.LOCKED;
        }
        continue;
      }
      if (isOwned && locks.isIdle() || isDeclared(args, key)) {
        continue;
      }
      if (!isOwned && !slots.get(slot)) {
        return hasWholeGroup ? missingFromCursor() : ScriptRefusal.NOT_LOCAL;
      }
      if (locks.isEverythingTaken()
          || locks.mustWait(named.array(), named.offset(key), named.length(key), true)) {
        return ScriptRefusal.LOCKED;
      }
    }
    return null;
  }

  private ScriptRefusal execute(CommandSpec spec, Args named) {
    Execution each = x.nested();
    each.args.reset(named.array());
    for (int i = 0; i < named.count(); i++) {
      each.args.add(named.offset(i), named.length(i));
    }
    each.database(database);
    long seed = random.nextLong();
    if (!spec.has(CommandSpec.Flag.READONLY)) {
      record(spec, named, reachesAllKeys, seed);
    }
    each.beginCall(x, spec, sliced == null ? x.now : sliced.time(), seed);
    if (reachesAllKeys) {
      each.script.reachAllKeys();
    }
    scope.runCall(commands, each);
    if (each.result.needsOtherKeys()) {
      return hasWholeGroup && sliced == null ? scope.needsAllSlots() : ScriptRefusal.NOT_LOCAL;
    }
    long before = x.lookedAt();
    elements += x.endCall(each) - before;
    mayGrow |= spec.isWrite(); // as in Redis, a script that has written goes on to its end
    return each.result.isAlike() || hasWholeGroup && !scope.isReplicated()
        ? null
        : ScriptRefusal.NOT_LOCAL;
  }

  /** Notes a call that {@link ReplayedScript} must repeat. */
  private void record(CommandSpec spec, Args args, boolean wholeGroup, long seed) {
    ScriptEffects effects = scope.group().effects();
    if (effects.isRecorded()) {
      int flags =
          (database << CommandCodec.DATABASE_SHIFT)
              | (x.reply.resp3() ? CommandCodec.RESP3 : 0)
              | (wholeGroup ? ReplayedScript.WHOLE_GROUP : 0);
      effects.call(spec, flags, args, seed);
    }
  }

  private boolean isDeclared(Args args, int i) {
    ByteBuffer key = ByteBuffer.wrap(args.array(), args.offset(i), args.length(i));
    List<byte[]> keys = invocation.keys();
    if (!keys.isEmpty() && key.equals(ByteBuffer.wrap(keys.getFirst()))) {
      return true;
    }
    if (declared == null) {
      indexDeclaredKeys();
    }
    return declared.contains(key);
  }

  private void indexDeclaredKeys() {
    declared = new LinkedHashSet<>();
    slots = new BitSet();
    for (byte[] each : invocation.keys()) {
      declared.add(ByteBuffer.wrap(each));
      slots.set(x.keyspace.rules().slot(each));
    }
  }
}
