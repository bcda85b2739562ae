package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Conditions;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects the calls that a procedure will probably make next, and gets all their replies with one
 * trial in each group. They become the plan's {@link Predictions}. The procedure must make no call
 * between the first {@link #add} and the end of {@link #send}.
 */
@NullMarked
public final class Prefetch {
  private static final int BYTES_MAX = 1 << 20;

  private final Planner planner;
  private final PlannedAttempt attempt;
  private final Plan plan;
  private final Predictions predictions = new Predictions();
  private final Map<Integer, List<Call>> byGroup = new TreeMap<>();
  private int calls;
  private long bytes;

  Prefetch(Planner planner, PlannedAttempt attempt, Plan plan) {
    this.planner = planner;
    this.attempt = attempt;
    this.plan = plan;
  }

  /**
   * Adds a call, with the parameters of {@link Planner#call}. Returns its reply if the previous
   * prefetch has it, and otherwise null.
   */
  public byte @Nullable [] add(CommandSpec spec, int flags, Args args, boolean isReplyUsed) {
    Call call = planner.inOneGroup(spec, flags, args);
    if (call == null) {
      return null;
    }
    Call earlier = plan.predict(call);
    boolean isTried = isReplyUsed || !attempt.mayAssume(spec);
    if (call.keys.size() == 1 && (isTried || spec.isWrite()) && predictions.add(call)) {
      call.expected = isTried ? Conditions.RETURNED : Conditions.ANY_REPLY;
      byGroup.computeIfAbsent(call.group, none -> new ArrayList<>()).add(call);
      calls++;
      bytes += CommandCodec.sizeBound(args);
    }
    return earlier == null ? null : earlier.reply;
  }

  public boolean isFull() {
    return bytes > BYTES_MAX;
  }

  /** Runs the trials; {@code then} follows in a later turn. */
  public void send(Runnable then) {
    Runnable replied =
        new Countdown(
            byGroup.size() + 1,
            () -> {
              plan.expect(predictions, calls, bytes);
              then.run();
            });
    byGroup.forEach((group, its) -> send(group, its, replied));
    planner.later(replied);
  }

  private void send(int group, List<Call> its, Runnable replied) {
    while (!its.isEmpty() && its.getLast().expected != Conditions.RETURNED) {
      its.removeLast();
    }
    if (its.isEmpty()) {
      replied.run();
      return;
    }
    List<Call> all = plan.writes(group);
    all.addAll(its);
    attempt.prefetch(
        group,
        all,
        replies -> {
          take(its, replies);
          replied.run();
        });
  }

  /** The group may have left out the last replies, or all. */
  private void take(List<Call> its, byte[] replies) {
    int at = 0;
    for (Call call : its) {
      if (call.expected == Conditions.RETURNED && at < replies.length) {
        int end = ReplyScan.after(replies, at);
        call.reply = Arrays.copyOfRange(replies, at, end);
        at = end;
      }
    }
    bytes += replies.length;
  }
}
