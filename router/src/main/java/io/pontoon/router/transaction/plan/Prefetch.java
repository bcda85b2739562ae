package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.plan.Plan.Call;
import io.pontoon.router.transaction.transfer.ElementPlan;
import io.pontoon.router.transaction.transfer.Transfer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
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

  /** A larger call could make the trial too long for a request. */
  private static final int CALL_BYTES_MAX = 4 << 20;

  private final Planner planner;
  private final PlannedAttempt attempt;
  private final Plan plan;
  private final Predictions predictions = new Predictions();
  private final Map<Integer, List<Call>> byGroup = new TreeMap<>();
  private int calls;
  private long bytes;
  private boolean hasQuestions;

  /** Null unless the prefetch precedes the procedure's first call. */
  private final @Nullable FirstReads first;

  Prefetch(Planner planner, PlannedAttempt attempt, Plan plan, @Nullable FirstReads first) {
    this.first = first;
    this.planner = planner;
    this.attempt = attempt;
    this.plan = plan;
  }

  /**
   * Adds a call, with the parameters of {@link Planner#call}. Returns its probable reply if that is
   * known, and otherwise null.
   */
  public byte @Nullable [] add(CommandSpec spec, int flags, Args args, boolean isReplyUsed) {
    if (CommandCodec.sizeBound(args) > CALL_BYTES_MAX) {
      skip();
      return null;
    }
    Call call = planner.inOneGroup(spec, flags, args);
    boolean isTried = isReplyUsed || spec.has(Trait.FOLLOWS_LINKS) || !attempt.mayAssume(spec);
    if (call != null) {
      return add(call, isTried);
    }
    skip();
    return addInParts(spec, flags, args, isTried);
  }

  /** Notes that the procedure may make calls that are not added. */
  public void skip() {
    if (first != null) {
      first.skip();
    }
  }

  /** Adds the calls into which the planner will split a command. */
  private byte @Nullable [] addInParts(CommandSpec spec, int flags, Args args, boolean isTried) {
    if (!spec.hasKeys() || spec.across() == Across.PATTERNS || !spec.hasWholeKeys(args.count())) {
      return null;
    }
    TransactionParts parts = planner.split(spec, flags, args);
    if (Planner.mayFailInPart(spec, parts)) {
      return null;
    }
    byte[] reply = null;
    if (Planner.needsValues(spec, args, parts)) {
      if (!(planner.transfer(spec, flags, args, parts) instanceof ElementPlan transfer)) {
        return null;
      }
      transfer.ask();
      if (!addQuestions(parts, flags) || !(transfer.next() instanceof Transfer.Decided decided)) {
        return null;
      }
      reply = decided.reply();
    }
    for (Part part : parts.parts()) {
      for (Call call : planner.calls(part, flags)) {
        add(call, isTried && reply == null);
      }
    }
    return reply;
  }

  /**
   * Adds the reads that a transfer of values between groups will make. Each read is answered with a
   * reply from the previous prefetch, or else with a guess. Returns false if a read can be answered
   * in neither way.
   */
  private boolean addQuestions(TransactionParts parts, int flags) {
    for (Part part : parts.parts()) {
      RespWriter replies = new RespWriter(64);
      replies.array(part.commands.count());
      for (Call call : planner.calls(part, flags)) {
        byte[] known = add(call, true);
        byte[] reply = known != null ? known : planner.lastReply(call.spec);
        if (reply == null) {
          return false;
        }
        replies.raw(reply);
      }
      part.replies = replies.toBytes();
    }
    return true;
  }

  private byte @Nullable [] add(Call call, boolean isTried) {
    if (first != null && !first.admit(call, isTried)) {
      return null;
    }
    Call earlier = plan.predict(call);
    call.reply = earlier == null ? null : earlier.reply;
    if (call.keys.isEmpty() || !(isTried || call.spec.isWrite())) {
      return call.reply;
    }
    Call added = predictions.add(call);
    if (added.equals(call)) {
      boolean isQuestion = isTried && call.reply == null;
      hasQuestions |= isQuestion;
      call.expected = isQuestion ? Conditions.RETURNED : Conditions.ANY_REPLY;
      byGroup.computeIfAbsent(call.group, none -> new ArrayList<>()).add(call);
      calls++;
      bytes += CommandCodec.sizeBound(call.args) + (call.reply == null ? 0 : call.reply.length);
    }
    return first == null ? added.reply : first.guess(call);
  }

  /** Whether some call needs a reply that the previous prefetch has not fetched. */
  boolean hasQuestions() {
    return hasQuestions;
  }

  public boolean isFull() {
    return bytes > BYTES_MAX;
  }

  /** Runs the trials; {@code then} is called in a later turn. */
  public void send(Runnable then) {
    Runnable replied =
        new Countdown(
            byGroup.size() + 1,
            () -> {
              plan.expect(predictions, calls, bytes);
              then.run();
            });
    boolean isGuessed = first != null && first.answerAll();
    if (isGuessed) {
      attempt.guessed();
    }
    byGroup.forEach((group, its) -> send(group, isGuessed ? List.of() : needed(its), replied));
    planner.later(replied);
  }

  /**
   * Returns the calls that a trial must execute: the calls whose replies are unknown, and the
   * earlier writes to their keys.
   */
  private static List<Call> needed(List<Call> calls) {
    Set<ByteBuffer> keys = new HashSet<>();
    List<Call> needed = new ArrayList<>();
    for (Call call : calls.reversed()) {
      if (call.expected == Conditions.RETURNED
          || (call.spec.isWrite() && !Collections.disjoint(keys, call.keys))) {
        keys.addAll(call.keys);
        needed.add(call);
      }
    }
    return needed.reversed();
  }

  private void send(int group, List<Call> its, Runnable replied) {
    if (its.isEmpty()) {
      replied.run();
      return;
    }
    List<Call> all = plan.writes(group);
    all.addAll(its);
    Consumer<byte[]> then =
        replies -> {
          take(its, replies);
          replied.run();
        };
    if (first == null) {
      attempt.prefetch(group, all, then);
    } else {
      attempt.prefetchFirst(group, all, then);
    }
  }

  /**
   * Records a group's replies to these calls. The group may have omitted the replies to the last
   * calls, or to all of them.
   */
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
