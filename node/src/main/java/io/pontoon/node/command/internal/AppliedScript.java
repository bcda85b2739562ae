package io.pontoon.node.command.internal;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRefusal;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.ScriptRun;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.transaction.LockTable;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One script as a replica runs it, within one entry of the log. Its budget is counted and not
 * timed, so all replicas come to the same end. When it cannot be finished here, all that it did is
 * undone and the reply is a {@link ScriptRefusal}.
 */
final class AppliedScript {
  /** Some 10 ms of a lane. */
  private static final long STEPS = 2_000_000;

  /** For a script that the router cannot run again, since later commands have followed it. */
  private static final long STEPS_PIPELINED = 5 * STEPS;

  /** Each script of a batch that exceeds its budget halves that of the next, down to this. */
  private static final long STEPS_LEAST = 50_000;

  /** Its calls may touch so many bytes of the keyspace for each step of its budget. */
  private static final int TOUCHED_OF_STEP = 128;

  private static final long STEPS_OF_CALL = 100;
  private static final long STEPS_OF_ELEMENT = 10;
  private static final int BYTES_OF_STEP = 16;
  private static final long MEMORY = 32 << 20;

  private final Execution x;
  private final CommandRunner commands;
  private final Invocation invocation;
  private final SplittableRandom random;
  private final KeyNames keyNames = new KeyNames();
  private final KeyCursor cursor = new KeyCursor();
  private final Publications publications = new Publications();

  /** Null until the script uses another key than its first. */
  private Set<ByteBuffer> declared;

  private BitSet slots;

  private int calls;
  private long bytes;
  private long elements;
  private long touched;

  /** The most that one call has touched. That one is free: it would cost as much anywhere. */
  private long touchedMost;

  private boolean mayGrow;

  /** What TIME has returned last, in microseconds; 0 when the group's clock was not read. */
  private long lastTime;

  AppliedScript(Execution x, CommandRunner commands, Invocation invocation) {
    this.x = x;
    this.random = new SplittableRandom(x.seed);
    this.commands = commands;
    this.invocation = invocation;
    this.mayGrow = !x.script.isOverMemory() || invocation.allowsOom();
  }

  void run(Permissions permissions) {
    if (x.script.isOverMemory() && invocation.needsMemory()) {
      x.reply.error(CommandErrors.OUT_OF_MEMORY);
      return;
    }
    int begin = x.reply.length();
    boolean resp3 = x.reply.resp3();
    ScriptRun run = invocation.start(MEMORY, random.nextLong());
    run.permit(permissions);
    int events = x.events.mark();
    x.keyspace.begin();
    ScriptRefusal refusal = finish(run);
    if (refusal == ScriptRefusal.OVER_BUDGET) {
      x.script.overrun();
    }
    x.reply.protocol(resp3);
    if (refusal == null) {
      publications.write(x.reply);
      run.writeResult(x.reply);
      refusal = x.result.fits(0) ? null : ScriptRefusal.OVER_BUDGET;
    }
    if (refusal == null) {
      x.keyspace.keep();
      if (lastTime != 0) {
        x.script.clock().advance(x, lastTime);
      }
    } else {
      x.keyspace.undo();
      x.events.rollBack(events);
      x.reply.truncate(begin);
      x.reply.raw(refusal.reply());
    }
  }

  /** Runs the script to its end; returns null, or why that cannot be here. */
  private ScriptRefusal finish(ScriptRun run) {
    long whole = ScriptRequest.has(x.args, ScriptRequest.PIPELINED) ? STEPS_PIPELINED : STEPS;
    long budget = Math.max(STEPS_LEAST, whole >> Math.min(x.script.overruns(), Integer.SIZE));
    int begin = x.reply.length();
    while (true) {
      long left =
          budget
              - run.steps()
              - calls * STEPS_OF_CALL
              - elements * STEPS_OF_ELEMENT
              - bytes / BYTES_OF_STEP;
      ScriptRun.State state = left > 0 ? run.run(left) : ScriptRun.State.PAUSED;
      if (state != ScriptRun.State.CALL) {
        return state == ScriptRun.State.DONE ? null : ScriptRefusal.OVER_BUDGET;
      }
      if (touched - touchedMost > budget * TOUCHED_OF_STEP) {
        return ScriptRefusal.OVER_BUDGET;
      }
      if (!run.isPermitted()) {
        return ScriptRefusal.DENIED;
      }
      calls++;
      bytes += CommandCodec.sizeBound(run.args());
      x.reply.protocol(run.resp3());
      ScriptRefusal refusal = call(run.command(), run.args(), run.isResultUsed());
      if (refusal != null) {
        return refusal;
      }
      bytes += x.reply.length() - begin;
      run.reply(x.reply.array(), begin, x.reply.length() - begin);
      x.reply.truncate(begin);
    }
  }

  /** Writes the command's reply; returns null, or why it cannot be called here. */
  private ScriptRefusal call(CommandSpec spec, Args args, boolean isResultUsed) {
    String error = invocation.refusal(spec, args);
    if (error != null) {
      x.reply.error(error);
    } else if (spec.denyOom() && !mayGrow) {
      x.reply.error(CommandErrors.OUT_OF_MEMORY);
    } else if (spec.hasKeys() && spec.route() != CommandSpec.Route.ROUTER) {
      return callOnKeys(spec, args);
    } else if (spec.name().equals("time")) {
      long micros = time();
      x.reply.array(2);
      x.reply.bulk(Long.toString(micros / 1_000_000));
      x.reply.bulk(Long.toString(micros % 1_000_000));
    } else if (Publications.takes(spec) && !isResultUsed) {
      publications.add(spec, args);
      x.reply.integer(0);
    } else {
      return ScriptRefusal.NOT_LOCAL;
    }
    return null;
  }

  private long time() {
    if (!ScriptRequest.has(x.args, ScriptRequest.TIMED)) {
      return x.toUnix(x.now) * 1000;
    }
    lastTime =
        lastTime != 0 ? lastTime + 1 : x.script.clock().first(x, ScriptRequest.sentMicros(x.args));
    return lastTime;
  }

  private ScriptRefusal callOnKeys(CommandSpec spec, Args args) {
    Args named = keyNames.of(x.database(), spec, args);
    LockTable locks = x.transactions.locks();
    if (SortSyntax.hasPatterns(spec, args)) {
      return ScriptRefusal.NOT_LOCAL;
    }
    for (cursor.reset(spec, args); cursor.next(); ) {
      int key = cursor.index();
      if (isDeclared(args, key)) {
        continue;
      }
      // Only routers know who has which slot. That of a declared key is here.
      if (!slots.get(cursor.slot(x.keyspace.rules()))) {
        return ScriptRefusal.NOT_LOCAL;
      }
      if (locks.isEverythingTaken()
          || locks.mustWait(named.array(), named.offset(key), named.length(key), true)) {
        return ScriptRefusal.LOCKED;
      }
    }
    Execution each = x.nested();
    each.args.reset(named.array());
    for (int i = 0; i < named.count(); i++) {
      each.args.add(named.offset(i), named.length(i));
    }
    each.database(x.database());
    each.beginCall(x, spec, x.now, random.nextLong());
    long before = x.keyspace.traffic().touched();
    commands.run(each);
    long its = x.keyspace.traffic().touched() - before;
    touched += its;
    touchedMost = Math.max(touchedMost, its);
    elements = x.endCall(each);
    mayGrow |= spec.isWrite(); // as in Redis, a script that has written goes on to its end
    return each.result.isAlike() ? null : ScriptRefusal.NOT_LOCAL;
  }

  private boolean isDeclared(Args args, int i) {
    ByteBuffer key = ByteBuffer.wrap(args.array(), args.offset(i), args.length(i));
    List<byte[]> keys = invocation.keys();
    if (!keys.isEmpty() && key.equals(ByteBuffer.wrap(keys.getFirst()))) {
      return true;
    }
    if (declared == null) {
      declared = new LinkedHashSet<>();
      slots = new BitSet();
      for (byte[] each : keys) {
        declared.add(ByteBuffer.wrap(each));
        slots.set(x.keyspace.rules().slot(each));
      }
    }
    return declared.contains(key);
  }
}
