package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.command.ScriptState;
import io.pontoon.node.message.SubscriptionTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A unit that is committed or undone atomically: one script, or a transaction with scripts. It has
 * one undo journal, one budget and one sequence of TIME values. The budget counts steps instead of
 * time, so all replicas reach the same result. Each slice of a {@link SlicedScript} also has a
 * scope, which uses its transaction's journal.
 */
@NullMarked
final class ScriptScope {
  /** The default budget, about 10 ms of a lane's time. */
  static final long STEPS = 2_000_000;

  /**
   * The budget in steps of a transaction that contains scripts, and also of a plain script. A plain
   * script uses only its declared keys, and has no unbounded loop.
   */
  static final long STEPS_LONG = 5 * STEPS;

  /**
   * The budget in steps of a plain script (see {@link #STEPS_LONG}) that must not be refused. If
   * such a script were refused and retried, the client's later commands would run before it. So the
   * budget is very high, and stops only a script that abuses a library function. It lasts about
   * five seconds, the time after which Redis reports BUSY.
   */
  static final long STEPS_OVERTAKEN = 500 * STEPS;

  /** In place of a budget, for a transaction without scripts that may have to be undone. */
  static final long NO_SCRIPTS = 0;

  /**
   * The smallest budget in steps. Within one batch, each scope that exceeds its budget halves the
   * budget of the following scopes, down to this value.
   */
  private static final long STEPS_LEAST = 50_000;

  /**
   * Divides the estimated cost of matching a channel against the subscribed patterns, before the
   * cost is charged to the budget. The estimate is far above the usual cost.
   */
  private static final int MATCH_STEPS_OF_STEP = 256;

  /** The execution of the outermost command. */
  private final Execution x;

  private final int replyStart;
  private final int events;
  private final @Nullable SlicedScript sliced;
  private long budget;

  /** The watched keys that the scope has changed; null if it does not defer their watches. */
  private @Nullable Set<ByteBuffer> changedWatched;

  /** The last result of TIME, in microseconds; 0 if the group's clock has not been read. */
  private long lastTime;

  /** Messages that the router must publish; null if there are none. */
  private @Nullable Publications deferred;

  /** The bytes that the calls of its scripts have written. */
  private long grown;

  /** The slots that its scripts need and the group lacks; null if there are none. */
  private @Nullable BitSet missing;

  /** See {@link #fail}. */
  private @Nullable String failure;

  /** Begins the scope; {@link #end} and {@link #close} must follow. */
  ScriptScope(Execution x, long steps) {
    this.x = x;
    sliced = null;
    budget = Math.max(STEPS_LEAST, steps >> Math.min(x.script.overruns(), Integer.SIZE));
    replyStart = x.reply.length();
    x.events.postIfLarge(x.now);
    events = x.events.mark();
    x.keyspace.journals().begin();
    if (steps == NO_SCRIPTS) {
      x.settings().growth().begin(x);
    } else {
      x.settings().growth().beginScript(x);
    }
    if (!x.watches.isEmpty() && x.settings().followsVersion10()) {
      changedWatched = new LinkedHashSet<>();
      x.watches.deferTo(changedWatched);
    }
  }

  /** Begins a slice; {@link #endSlice} must follow. */
  ScriptScope(Execution x, SlicedScript sliced) {
    this.x = x;
    this.sliced = sliced;
    budget = STEPS;
    replyStart = x.reply.length();
    events = x.events.mark();
    deferred = sliced.deferred();
  }

  /** The sliced script that this scope is a slice of; null for other scopes. */
  @Nullable SlicedScript sliced() {
    return sliced;
  }

  /** The group's script sources, slots and memory state. */
  ScriptState group() {
    return x.script;
  }

  /** Whether every replica executes the scope and must produce the same reply. */
  boolean isReplicated() {
    return x.spec().isWrite();
  }

  /** The number of steps that the scope may still use. */
  long budget() {
    return budget;
  }

  void spend(long steps) {
    budget -= steps;
    x.work().add(steps);
  }

  /** Runs a script's call, and counts what it writes. A replayed call counts the same. */
  void runCall(CommandRunner commands, Execution call) {
    long before = x.keyspace.traffic().grown();
    commands.run(call);
    if (call.spec().isWrite() && call.spec().hasKeys()) {
      grown += x.keyspace.traffic().grown() - before;
    }
  }

  /**
   * Returns a refusal if the scope has added more than there is room for, and else null.
   *
   * @param moved see {@link GrowthLimit#measure}
   */
  @Nullable ScriptRefusal checkGrowth(long moved) {
    GrowthLimit limit = x.settings().growth();
    if (!DiskCheck.mayRewrite(grown, limit.room())) {
      return fail(DiskEffect.DISK_FULL);
    }
    GrowthLimit.Excess excess = limit.measure(moved);
    if (excess == GrowthLimit.Excess.SHARE) {
      return ScriptRefusal.OVER_BUDGET; // The leader can claim room for the router's plan.
    }
    return excess == null ? null : fail(excess.error());
  }

  /** The current counters of this scope, and of the script whose execution is {@code script}. */
  ScriptEffects.Totals totals(Execution script) {
    return new ScriptEffects.Totals(-budget, x.work().steps(), script.lookedAt(), lastTime);
  }

  /** What the script has added to the {@link #totals} since {@code before}. */
  ScriptEffects.Totals countedSince(Execution script, ScriptEffects.Totals before) {
    ScriptEffects.Totals now = totals(script);
    return new ScriptEffects.Totals(
        now.spent() - before.spent(),
        now.work() - before.work(),
        now.lookedAt() - before.lookedAt(),
        lastTime);
  }

  /**
   * Updates the counters as if a replayed script had run on this replica. {@code before} holds the
   * {@link #totals} from before the script, and {@code counted} holds the amounts that the leader
   * has recorded for it.
   */
  void count(Execution script, ScriptEffects.Totals before, ScriptEffects.Totals counted) {
    budget = -(before.spent() + counted.spent());
    x.work().add(before.work() + counted.work() - x.work().steps());
    script.lookedAt(before.lookedAt() + counted.lookedAt());
    lastTime = counted.lastTime();
  }

  /** The next value of TIME, in microseconds. */
  long nextTime(long sentMicros) {
    lastTime = lastTime != 0 ? lastTime + 1 : x.script.clock().first(x, sentMicros);
    return lastTime;
  }

  /** Writes the reply to TIME. */
  void replyTime(long micros) {
    x.reply.array(2);
    x.reply.bulk(Long.toString(micros / 1_000_000));
    x.reply.bulk(Long.toString(micros % 1_000_000));
  }

  /**
   * The slot that stores the subscriptions to the channel of a published message. Ordinary channels
   * all use one fixed slot. If {@code bySlot} is set, a shard channel uses the hash slot of its
   * name.
   */
  static int homeOf(CommandSpec spec, Args args, boolean bySlot) {
    return bySlot && spec.hasShardChannels()
        ? Slots.plain(args.array(), args.offset(0), args.length(0))
        : ChannelKind.SLOT;
  }

  /**
   * Whether this group stores the subscriptions of a slot, and so delivers the messages of those
   * channels itself.
   */
  boolean hasChannels(int slot) {
    return x.script.slots().owns(slot);
  }

  /**
   * Queues a message to be posted when the scope commits, and replies with the number of receivers.
   * Returns the error of PUBLISH, or null on success. Requires {@link #hasChannels}.
   */
  @Nullable String publish(CommandSpec spec, Args args, int slot) {
    SubscriptionTable subscriptions = x.events.mailboxes().subscriptions(slot);
    if (!x.events.mailboxes().makeRoom(x.now)) {
      return MessageCommands.UNREAD;
    }
    if (!subscriptions.canMatch(args.length(0))) {
      return MessageCommands.TOO_LONG;
    }
    x.keyspace.effort().report(subscriptions.matchSteps(args.length(0)));
    spend(subscriptions.matchSteps(args.length(0)) / MATCH_STEPS_OF_STEP);
    ChannelKind kind = spec.hasShardChannels() ? ChannelKind.SHARD : ChannelKind.CHANNEL;
    x.reply.integer(x.events.publish(slot, kind, args.text(0), args.bytes(1)));
    return null;
  }

  /**
   * The messages that the router must publish. They are sent to it in front of the scope's reply.
   */
  Publications deferred() {
    if (deferred == null) {
      deferred = new Publications();
    }
    return deferred;
  }

  /**
   * Makes the whole scope fail with an error that says that nothing was executed. The caller must
   * return the result as its refusal, which undoes the scope; the error then takes its place.
   */
  ScriptRefusal fail(String error) {
    failure = error;
    return ScriptRefusal.DENIED;
  }

  /**
   * Notes that a script needs the slots from {@code first} up to {@code end}, which is excluded.
   */
  void lacks(int first, int end) {
    if (x.settings().followsVersion11()) {
      missing = missing == null ? new BitSet() : missing;
      missing.set(first, end);
    }
  }

  /** The refusal for a command that may touch keys of any slot. */
  ScriptRefusal needsAllSlots() {
    if (!group().slots().ownsAll()) {
      lacks(0, Slots.COUNT);
    }
    return ScriptRefusal.NOT_LOCAL;
  }

  boolean lacksSlots() {
    return missing != null;
  }

  /** Encodes a refusal, with the slots of {@link #lacks}. */
  byte[] reply(ScriptRefusal refusal) {
    return missing == null ? refusal.reply() : ScriptRefusal.lacking(missing);
  }

  /** The error of {@link #fail}; null if there is none. */
  @Nullable String failure() {
    return failure;
  }

  /**
   * Commits the scope's changes, or undoes them and replaces the reply with a refusal. Returns
   * whether it committed.
   *
   * @param refusal null if all commands have finished
   */
  boolean end(@Nullable ScriptRefusal refusal) {
    if (refusal == null && !prependMessages()) {
      return end(ScriptRefusal.OVER_BUDGET);
    }
    if (refusal != null) {
      if (changedWatched != null) {
        changedWatched.clear();
      }
      x.keyspace.journals().undo();
      x.events.rollBack(events);
      if (failure == null) {
        x.result.discard();
        x.reply.raw(reply(refusal));
      } else {
        x.result.fail(failure);
      }
      return false;
    }
    x.keyspace.journals().keep();
    advanceClock();
    return true;
  }

  /**
   * Fails the watches of the changes that {@link #end} has not undone, and ends the bound on
   * growth. It must also run after an exception, because the group survives a damaged value.
   */
  void close() {
    x.settings().growth().end();
    if (changedWatched != null) {
      x.watches.deferTo(null);
      x.watches.committed(changedWatched);
    }
  }

  /**
   * Ends one slice of a long script. Returns {@code refusal} unchanged, with one exception: if the
   * script has finished but its reply is too long, the result is {@code OVER_BUDGET}.
   */
  @Nullable ScriptRefusal endSlice(@Nullable ScriptRefusal refusal) {
    advanceClock();
    return refusal == null && !prependMessages() ? ScriptRefusal.OVER_BUDGET : refusal;
  }

  private void advanceClock() {
    if (lastTime != 0) {
      x.script.clock().advance(x, lastTime);
    }
  }

  /**
   * Inserts the messages that the router must publish in front of the reply. Returns whether the
   * reply still fits its size limit.
   */
  private boolean prependMessages() {
    if (deferred == null) {
      return true;
    }
    byte[] reply = Arrays.copyOfRange(x.reply.array(), replyStart, x.reply.length());
    x.reply.truncate(replyStart);
    deferred.write(x.reply);
    x.reply.raw(reply);
    return x.result.fitsCharge();
  }
}
