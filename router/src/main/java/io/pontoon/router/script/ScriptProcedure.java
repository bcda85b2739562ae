package io.pontoon.router.script;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.CallSteps;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.ScriptRun;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.auth.PrivateKeyspace;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.read.WaitSyntax;
import io.pontoon.router.scatter.ScanCursor;
import io.pontoon.router.status.ProtocolSamples;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Prefetch;
import io.pontoon.router.transaction.plan.Procedure;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A script as a router runs it: in slices, with each {@code redis.call} answered by a {@link
 * Planner}. Nothing is written before its end, so it can always be stopped. Owned by one loop.
 */
public final class ScriptProcedure implements Procedure {
  private static final Logger log = LoggerFactory.getLogger(ScriptProcedure.class);

  /** Steps in one turn of the loop: well under a millisecond. */
  private static final long SLICE = 50_000;

  /** From here on a script is long: SCRIPT KILL finds it, and nobody queues behind it. */
  private static final long STEPS_LONG = 2_000_000;

  private static final long STEPS_MAX = 2_000_000_000;

  /**
   * The router's work for a call, in steps. It decides when a script pauses and when it is long,
   * whereas {@link #STEPS_MAX} bounds the lower count of {@link CallSteps}, as in a group.
   */
  private static final long STEPS_OF_CALL = 200;

  private static final long STEPS_OF_ROUND_TRIP = 5_000;

  private static final int BYTES_OF_STEP = 4;

  /** With more heap for its planned commands and its messages, a script counts as a large one. */
  private static final long SMALL_PLAN_BYTES = 2 << 20;

  /**
   * A script that has called SCAN so often is scanning everything. Its pages then grow to a size
   * that {@code unpack} still takes; COUNT is only a hint.
   */
  private static final int SCANS_AS_GIVEN = 4;

  private static final int SCAN_COUNT_MAX = 4096;

  private static final long RETRY_NANOS = 10_000_000;

  /** Waiting scripts have no order, so under lasting overload one could wait for ever. */
  private static final long WAIT_NANOS_MAX = 120_000_000_000L;

  private static final String NOT_ALLOWED = "-ERR This Redis command is not allowed from script";
  static final String KILLED = "ERR Script killed by user with SCRIPT KILL...";
  static final String TOO_MANY_STEPS =
      "ERR the script was stopped at its limit of " + STEPS_MAX + " steps; not executed";
  private static final String TOO_MANY =
      "BUSY too many scripts run in this router; wait, or call SCRIPT KILL; not executed";

  private final Invocation invocation;
  private final int firstDatabase;
  private final ScriptCaller caller;
  private final RunningScripts running;

  /** The same for all attempts, so that a later one needs the keys that were locked for it. */
  private final long seed;

  /** Null unless it is {@link #readingAhead}. */
  private ScriptHistory history;

  private boolean isLarge;

  /**
   * Lua memory beyond that of a large script, with which it gets as much as in a group. It is taken
   * from the heap for large commands and replies.
   */
  private long borrowed;

  /** {@link RunningScripts#ended} when it last found no memory; negative before that. */
  private long endedSeen = -1;

  private long waitingSince;

  /** Whether it has found no room among the long ones: it does not begin again until there is. */
  private boolean awaitsLong;

  public ScriptProcedure(
      Invocation invocation, int database, ScriptCaller caller, RunningScripts running, long seed) {
    this.seed = seed;
    this.invocation = invocation;
    this.firstDatabase = database;
    this.caller = caller;
    this.running = running;
  }

  /** Lets it read its declared keys ahead, for which it must be all that its transaction does. */
  public ScriptProcedure readingAhead(ScriptRouting routing) {
    history = routing.history(invocation);
    return this;
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    if (planner.isOverMemory() && invocation.needsMemory()) {
      planner.cancel(CommandErrors.OUT_OF_MEMORY);
      return;
    }
    RunningScripts.Run permit =
        running.begin(invocation, caller.permissions().keyspace(), isLarge, caller.now());
    if (permit == null) {
      waitForMemory(planner);
      return;
    }
    planner.onGiveUp(permit::close);
    if (borrowed == 0 || planner.tryHold(borrowed)) {
      new Pass(planner, permit, result).begin();
    } else {
      waitForMemory(planner);
    }
  }

  /** The deadline starts again whenever another script has freed its memory. */
  private void waitForMemory(Planner planner) {
    long now = caller.now();
    long ended = running.ended(isLarge);
    waitingSince = endedSeen < 0 ? now : waitingSince;
    if (ended != endedSeen && now - waitingSince < WAIT_NANOS_MAX) {
      planner.restartDeadline();
    }
    endedSeen = ended;
    planner.retry(RETRY_NANOS, TOO_MANY);
  }

  /** One run from the script's beginning. */
  private final class Pass implements Lookahead.Origin {
    private final Planner planner;
    private final RunningScripts.Run permit;
    private final Consumer<byte[]> result;
    private final ScriptRun script;
    private final long memoryMax;
    private final Lookahead lookahead;
    private final Runnable proceed = this::proceed;

    /** Whether Lua has the memory of a large script. */
    private final boolean beganLarge = isLarge;

    /** Heap of the plan for what has run before this script. */
    private final long plannedBefore;

    /** Heap of the replies to what has run before this script. */
    private final long heldBefore;

    private final KeyNames keyNames = new KeyNames();
    private int database = firstDatabase;
    private long stepsOfCalls;
    private long calls;
    private long callBytes;
    private long messageBytes;
    private long scans;
    private boolean isLong;
    private boolean mayGrow = invocation.allowsOom();

    /** Whether it has moved an element, after which a full disk lets it go on. */
    private boolean hasMoved;

    /**
     * Whether {@link #proceed} is on the stack, so that a reply that comes at once need not call
     * it.
     */
    private boolean proceeds;

    private boolean waits;

    /** For the script's next run; null unless its groups are distant. */
    private RecentReplies replies;

    Pass(Planner planner, RunningScripts.Run permit, Consumer<byte[]> result) {
      this.planner = planner;
      this.permit = permit;
      this.result = result;
      this.plannedBefore = planner.heapBytes();
      this.heldBefore = planner.heldBytes();
      this.memoryMax = permit.memoryMax() + borrowed;
      this.script = start();
      this.lookahead = new Lookahead(planner, this);
    }

    @Override
    public ScriptRun start() {
      ScriptRun run =
          invocation.start(
              memoryMax,
              seed,
              planner.clusterVersion() >= ClusterVersion.REDIS_8,
              planner.redisVersion());
      run.permit(caller.permissions());
      run.clusterVersion(planner.clusterVersion());
      run.knowsServer(planner.clusterVersion() >= ClusterVersion.LUA_SERVER);
      return run;
    }

    @Override
    public byte[] add(Prefetch to, CommandSpec spec, Args args, boolean resp3, boolean isUsed) {
      boolean isPlanned =
          spec.hasKeys()
              && spec.route() != CommandSpec.Route.ROUTER
              && invocation.refusal(script, spec, args) == null;
      if (isPlanned) {
        return to.add(spec, flags(resp3), stored(spec, args), isUsed);
      }
      if (!Publications.takes(spec)) {
        to.skip();
      }
      return null;
    }

    private long steps() {
      return script.steps() + stepsOfCalls;
    }

    void begin() {
      RecentReplies earlier = null;
      if (history != null && !isLarge && planner.beginDistant()) {
        replies = new RecentReplies(caller.permissions().keyspace());
        earlier = history.replies(caller.permissions().keyspace());
      }
      if (earlier == null) {
        proceed();
      } else {
        lookahead.begin(earlier, proceed);
      }
    }

    /** Runs one slice, or up to a call whose reply comes later. */
    void proceed() {
      planner.timing().execute(this::runSlice);
    }

    private void runSlice() {
      if (!mayProceed()) {
        return;
      }
      long end = steps() + SLICE;
      proceeds = true;
      waits = false;
      while (!waits) {
        waits = true;
        switch (steps() < end ? script.run(end - steps()) : ScriptRun.State.PAUSED) {
          case CALL -> call(script.command(), script.args());
          case PAUSED -> planner.pause(proceed);
          case OUT_OF_MEMORY -> outOfMemory();
          case DONE -> done();
        }
      }
      proceeds = false;
    }

    private boolean mayProceed() {
      String timeUp = planner.isOver() ? null : caller.timeUp();
      if (timeUp != null) {
        planner.cancel(timeUp);
      } else if (permit.isKilled()) {
        planner.cancel(KILLED);
      } else if (script.steps() + CallSteps.of(calls, callBytes) > STEPS_MAX) {
        planner.exceeded(Failure.of(TOO_MANY_STEPS));
        return false;
      } else if (!isLong && (awaitsLong || steps() > STEPS_LONG) && planner.detach()) {
        isLong = true;
        awaitsLong = !permit.becomeLong();
        if (awaitsLong) {
          planner.retry(10 * RETRY_NANOS, TOO_MANY);
        }
      }
      if (!planner.isOver()
          && planner.heapBytes() - plannedBefore + messageBytes + lookahead.heapBytes()
              > SMALL_PLAN_BYTES) {
        isLarge = true;
        if (!permit.becomeLarge()) {
          waitForMemory(planner);
        }
      }
      return !planner.isOver();
    }

    private void outOfMemory() {
      long missing = invocation.memoryInGroup() - memoryMax;
      if (beganLarge && (missing <= 0 || !planner.couldHold(missing))) {
        planner.exceeded(
            new Failure(
                missing > 0 ? Failure.Kind.TOO_LARGE : Failure.Kind.ERR,
                "ERR the script was stopped at its limit of "
                    + (memoryMax >> 20)
                    + " MiB of memory; not executed"));
      } else {
        isLarge = true;
        borrowed = beganLarge ? missing : 0;
        planner.restartDeadline();
        planner.retry(0, TOO_MANY);
      }
    }

    private void done() {
      RespWriter to = new RespWriter(64).protocol(caller.resp3());
      script.writeResult(to);
      script
          .logLines()
          .forEach(line -> log.info("script {}: {}", invocation.script().sha1(), line));
      planner.onGiveUp(() -> {});
      permit.close();
      if (replies != null) {
        history.replies(planner.hasReadDeclared() ? replies : null);
      }
      result.accept(to.toBytes());
    }

    private void call(CommandSpec spec, Args args) {
      int bytes = CommandCodec.sizeBound(args);
      stepsOfCalls += STEPS_OF_CALL + bytes / BYTES_OF_STEP;
      calls++;
      callBytes += bytes;
      String denial = caller.denial(spec, args);
      if (denial == null) {
        caller.calls(spec, args, database);
      }
      String refusal = denial != null ? denial : invocation.refusal(script, spec, args);
      if (refusal != null) {
        replyLine("-" + refusal);
      } else if (spec.denyOom() && !mayGrow && planner.isOverMemory()) {
        replyLine("-" + CommandErrors.OUT_OF_MEMORY);
      } else if (spec.across() == Across.SLOT) {
        replyLine(NOT_ALLOWED); // no lock covers a slot
      } else if (spec.route() != CommandSpec.Route.ROUTER) {
        callOnKeys(spec, args);
      } else if (spec.has(Trait.SEARCH)) {
        caller.search(planner, spec, args, database, script.resp3(), this::reply);
      } else if (spec.has(Trait.WAITS)) {
        replyToWait(args);
      } else if (spec.has(Trait.DEBUGS) && running.allowsDebug()) {
        debug(spec, args);
      } else if (spec.has(Trait.SELECTS_DATABASE)) {
        select(args);
      } else if (Publications.takes(spec)) {
        publish(spec, args);
      } else if (spec.has(Trait.LOCAL_IN_SCRIPTS) && !spec.has(CommandSpec.Flag.ADMIN)) {
        if (spec.has(Trait.READS_CLOCK)) {
          planner.readsClock();
        }
        caller.runAtRouter(
            spec, args.copy(), reply -> reply(script.resp3() ? reply : withoutFormat(reply)));
      } else {
        replyLine(NOT_ALLOWED);
      }
    }

    private int flags(boolean resp3) {
      return (resp3 ? CommandCodec.RESP3 : 0)
          | (mayGrow ? CommandCodec.ALLOW_OOM : 0)
          | database << CommandCodec.DATABASE_SHIFT;
    }

    /** The arguments with the names by which nodes know the keys. */
    private Args stored(CommandSpec spec, Args args) {
      PrivateKeyspace keyspace = PrivateKeyspace.of(caller.permissions());
      return keyNames.of(database, spec, keyspace == null ? args : keyspace.stored(spec, args));
    }

    private void callOnKeys(CommandSpec spec, Args args) {
      int flags = flags(script.resp3());
      if (spec.isWrite()) {
        mayGrow |= !invocation.needsMemory() && !spec.denyOom();
        flags |= hasMoved ? CommandCodec.ALLOW_FULL_DISK : 0;
        hasMoved |= spec.across() == Across.MOVE_ELEMENT;
      } else {
        caller.reads(spec, args);
      }
      PrivateKeyspace keyspace = PrivateKeyspace.of(caller.permissions());
      if (!holdCopies(CallHeap.of(spec, args, keyspace != null || database != 0))) {
        return;
      }
      Args stored = stored(spec, args);
      if (spec.across() == Across.SCAN && ++scans > SCANS_AS_GIVEN) {
        stored = ScanCursor.withCount(stored, Math.min(SCAN_COUNT_MAX, 4 * scans * scans));
      }
      caller.uses(spec, stored);
      planner.call(
          spec,
          flags,
          stored,
          script.isResultUsed(),
          keyspace == null ? this::reply : reply -> reply(keyspace.shown(spec, reply)));
    }

    /** Reserves heap for a large call until its reply. Returns false if the run is given up. */
    private boolean holdCopies(long heap) {
      if (heap == 0) {
        return true;
      }
      long ofCommand = CallHeap.reservedFor(invocation);
      long more = heap - CallHeap.spareOf(ofCommand);
      if (more <= 0) {
        return true;
      } else if (!planner.couldHold(ofCommand + more)) {
        planner.exceeded(planner.tooMuch(ofCommand + more));
      } else if (planner.tryReserve(more)) {
        return true;
      } else {
        isLarge = true;
        waitForMemory(planner);
      }
      return false;
    }

    /** WAIT and WAITAOF do not block, and no replica has a script's writes before it ends. */
    private void replyToWait(Args args) {
      boolean isAof = args.count() == 3;
      String error = isAof ? new WaitSyntax().parseWaitAof(args) : new WaitSyntax().parseWait(args);
      replyLine(error != null ? "-" + error : isAof ? "*2\r\n:0\r\n:0" : ":0");
    }

    private void debug(CommandSpec spec, Args args) {
      if (ProtocolSamples.suitsScripts(args)) {
        reply(ProtocolSamples.forScript(args, script.resp3()));
      } else if (args.is(0, "SLEEP")) {
        caller.runAtRouter(spec, args.copy(), this::reply);
      } else {
        replyLine(NOT_ALLOWED);
      }
    }

    private void select(Args args) {
      Integer selected = ArgumentNumbers.database(args);
      if (selected != null) {
        database = selected;
        replyLine("+OK");
      } else {
        replyLine(
            args.text(0).matches("-?[0-9]{1,9}")
                ? "-ERR DB index is out of range"
                : "-ERR value is not an integer or out of range");
      }
    }

    private void publish(CommandSpec spec, Args args) {
      messageBytes += CommandCodec.sizeBound(args);
      if (!caller.publishLater(spec, args)) {
        planner.cancel("ERR the script's messages are larger than 16 MiB together; not executed");
      } else if (script.isResultUsed()) {
        caller.receivers(spec, args, count -> replyLine(":" + count));
      } else {
        replyLine(":0");
      }
    }

    private void replyLine(String line) {
      reply((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    private void reply(byte[] reply) {
      caller.replied(reply);
      if (replies != null && script.isResultUsed()) {
        replies.add(script.command(), reply);
      }
      stepsOfCalls += reply.length / BYTES_OF_STEP;
      callBytes += reply.length;
      boolean looksAhead = lookahead.replied(script, reply, proceed);
      script.reply(reply, 0, reply.length);
      // From here on the reply counts as the script's Lua memory.
      if (!planner.holdOnly(heldBefore + lookahead.largeHeapBytes()) || looksAhead) {
        return;
      }
      if (proceeds) {
        waits = false;
      } else {
        stepsOfCalls += STEPS_OF_ROUND_TRIP;
        proceed();
      }
    }
  }

  /** A verbatim string, which INFO is to a client of RESP3, as a bulk string. */
  private static byte[] withoutFormat(byte[] reply) {
    if (reply[0] != '=') {
      return reply;
    }
    int text = ReplyScan.afterLine(reply, 0) + "txt:".length();
    RespWriter to = new RespWriter(reply.length);
    to.bulk(reply, text, reply.length - 2 - text);
    return to.toBytes();
  }
}
