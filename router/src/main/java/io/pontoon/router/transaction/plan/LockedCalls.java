package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionContext;
import io.pontoon.router.transaction.plan.Plan.Call;
import io.pontoon.router.transaction.transfer.StagingPlan;
import io.pontoon.router.transaction.transfer.Transfer;
import io.pontoon.router.transaction.transfer.TransferRows;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the calls whose arguments or values are too large for an ordinary trial. Their trials go
 * through the log and lock their keys, so they can be uploaded and can use staged values. The
 * earlier writes are executed first, as a chunk, and so are these calls afterwards.
 */
@NullMarked
final class LockedCalls {
  /** The room in an uploaded part for its header, keys and conditions. */
  private static final int PART_OVERHEAD = 64 << 20;

  private static final byte[] RENAMED = ":1\r\n".getBytes(StandardCharsets.US_ASCII);

  private final Planner planner;
  private final PlannedAttempt attempt;
  private final Plan plan;
  private final TransferRows rows;
  private final int wholeMax;

  /** The number of values that this attempt has staged. */
  private int staged;

  LockedCalls(Planner planner, PlannedAttempt attempt, Plan plan, TransactionContext context) {
    this.planner = planner;
    this.attempt = attempt;
    this.plan = plan;
    this.rows = context.rows;
    this.wholeMax = context.loop.clusterClient().large().wholeMax();
  }

  boolean arePossible() {
    return planner.clusterVersion() >= ClusterVersion.LOCKED_TRIALS;
  }

  /** Whether calls with so many bytes must be answered here. */
  boolean areNeeded(long bytes) {
    return (bytes > wholeMax || !plan.hasRoom(bytes)) && arePossible();
  }

  boolean areNeeded(TransactionParts parts) {
    return !parts.needsAllKeys()
        && areNeeded(parts.parts().stream().mapToLong(part -> part.commands.length()).sum());
  }

  void call(Call call, Consumer<byte[]> then) {
    Map<Integer, List<Call>> calls = Map.of(call.group, List.of(call));
    tryAll(
        calls,
        _ -> List.of(),
        replies -> {
          byte[] all = Objects.requireNonNull(replies.get(call.group));
          byte[] reply = Arrays.copyOfRange(all, ReplyScan.afterLine(all, 0), all.length);
          execute(
              ReplyScan.isError(reply, 0) ? List.of() : calls.values(), () -> then.accept(reply));
        });
  }

  /** Gives each part its replies. The writes take effect unless one reply is an error. */
  void call(TransactionParts parts, int flags, Runnable then) {
    Map<Integer, List<Call>> calls = callsOf(parts, flags);
    tryParts(
        parts,
        calls,
        () -> execute(Planner.firstError(parts) != null ? List.of() : calls.values(), then));
  }

  /**
   * Executes a command that needs values of several groups, without fetching them. Returns false,
   * and does nothing, if the command cannot be executed in that way.
   */
  boolean transfer(CommandSpec spec, int flags, Args args, Consumer<byte[]> then) {
    if (SortSyntax.hasPatterns(spec, args)) {
      new RouterSort(planner, rows.table(), spec, flags, args, then).run();
      return true;
    }
    TransactionParts parts = planner.split(spec, flags, args);
    if (TransactionParts.canBeVetoed(spec) || parts.splitPairs(spec, args)) {
      finish(
          spec,
          parts,
          flags,
          reply -> reply[0] == '-' || reply[1] == '0',
          reply -> {
            if (reply[0] == '-' && spec.across() == Across.ALL_OR_NONE) {
              findFirstError(spec, flags, args, 0, args.count() / spec.keyStep(), reply, then);
            } else {
              then.accept(reply);
            }
          });
      return true;
    }
    StagingPlan staging = StagingPlan.of(rows, spec, args, parts, attempt::name, staged);
    if (staging == null) {
      return false;
    }
    // The rows that stage a value need memory, even if the client's command does not.
    int allowed = spec.denyOom() ? flags : flags | CommandCodec.ALLOW_OOM;
    staging.ask();
    new Staging(spec, staging, parts, allowed, planner.heldBytes(), then).ask();
    return true;
  }

  /**
   * Bisects a refused command, because one group reports the error of the first key that has one.
   *
   * @param sound the command has no error in so many of its first keys
   * @param failing it has {@code error} in so many of them
   */
  private void findFirstError(
      CommandSpec spec,
      int flags,
      Args args,
      int sound,
      int failing,
      byte[] error,
      Consumer<byte[]> then) {
    if (failing - sound <= 1) {
      then.accept(error);
      return;
    }
    int middle = (sound + failing) >>> 1;
    Args prefix = new Args();
    prefix.reset(args.array());
    for (int i = 0; i < middle * spec.keyStep(); i++) {
      prefix.add(args.offset(i), args.length(i));
    }
    TransactionParts parts = planner.split(spec, flags, prefix);
    tryParts(
        parts,
        callsOf(parts, flags),
        () -> {
          byte[] earlier = Planner.firstError(parts);
          if (earlier == null) {
            findFirstError(spec, flags, args, middle, failing, error, then);
          } else {
            findFirstError(spec, flags, args, sound, middle, earlier, then);
          }
        });
  }

  /** Takes the steps of a {@link StagingPlan}. */
  private final class Staging {
    private final CommandSpec spec;
    private final StagingPlan steps;
    private final TransactionParts parts;
    private final int flags;
    private final long heldBefore;
    private final Consumer<byte[]> then;
    private long askedAt;

    Staging(
        CommandSpec spec,
        StagingPlan steps,
        TransactionParts parts,
        int flags,
        long heldBefore,
        Consumer<byte[]> then) {
      this.spec = spec;
      this.steps = steps;
      this.parts = parts;
      this.flags = flags;
      this.heldBefore = heldBefore;
      this.then = then;
    }

    void ask() {
      askedAt = attempt.lockTimer().progressedAt();
      if (planner.holdOnly(heldBefore)) { // The previous piece is no longer needed.
        tryParts(parts, callsOf(parts, flags), this::answered);
      }
    }

    private void answered() {
      byte[] error = Planner.firstError(parts);
      if (error != null) {
        then.accept(error);
      } else {
        take(steps.next());
      }
    }

    private void take(Transfer.Step step) {
      switch (step) {
        case Transfer.AskAgain _ -> ask();
        case Transfer.Stage stage ->
            attempt.stage(
                rows.stageFor(parts),
                stage,
                reply -> {
                  attempt.lockTimer().copied(askedAt);
                  take(steps.resume(reply));
                });
        case Transfer.Decided _ -> {
          staged = steps.valuesEnd();
          if (steps.isCertainRename() && attempt.mayAssume(rows.withStaged())) {
            // A trial would copy a long string twice in each group, and again to undo that.
            byte[] reply = spec.across() == Across.RENAME ? Planner.OK : RENAMED;
            Collection<List<Call>> calls = callsOf(parts, flags).values();
            calls.forEach(its -> its.forEach(plan::predict));
            execute(calls, () -> then.accept(reply));
          } else {
            finish(spec, parts, flags, reply -> reply[0] == '-', then);
          }
        }
        case Transfer.NeedsKeys _, Transfer.Evaluate _ ->
            throw new IllegalStateException("staging fetches no values");
      }
    }
  }

  /** Executes the groups' shares of one command, unless the reply to one of them is a refusal. */
  private void finish(
      CommandSpec spec,
      TransactionParts parts,
      int flags,
      Predicate<byte[]> isRefusal,
      Consumer<byte[]> then) {
    Map<Integer, List<Call>> calls = callsOf(parts, flags);
    tryParts(
        parts,
        calls,
        () -> {
          List<byte[]> replies = parts.replies().ofOnlyCommand();
          byte[] refusal = replies.stream().filter(isRefusal).findFirst().orElse(null);
          byte[] reply = refusal != null ? refusal : replies.getFirst();
          parts.parts().forEach(Part::forgetReplies);
          execute(
              refusal == null && spec.isWrite() ? calls.values() : List.of(),
              () -> then.accept(reply));
        });
  }

  private Map<Integer, List<Call>> callsOf(TransactionParts parts, int flags) {
    Map<Integer, List<Call>> calls = new TreeMap<>();
    for (Part part : parts.parts()) {
      if (part.commands.count() > 0) {
        calls.put(part.group, planner.calls(part, flags));
      }
    }
    return calls;
  }

  private void tryParts(TransactionParts parts, Map<Integer, List<Call>> calls, Runnable then) {
    if (!parts.fits()) {
      attempt.tooLarge();
      return;
    }
    tryAll(
        calls,
        group -> parts.part(group).unnamed,
        replies -> {
          parts.parts().forEach(Part::forgetReplies);
          replies.forEach((group, its) -> parts.part(group).replies = its);
          then.run();
        });
  }

  /** {@code then} takes the array of each group's replies. */
  private void tryAll(
      Map<Integer, List<Call>> calls,
      IntFunction<List<byte[]>> unnamed,
      Consumer<Map<Integer, byte[]>> then) {
    for (List<Call> its : calls.values()) {
      if (its.stream().mapToLong(call -> CommandCodec.sizeBound(call.args)).sum()
          > UploadHeader.COMMAND_MAX - PART_OVERHEAD) {
        attempt.fail(Failure.of(UploadHeader.TOO_LARGE));
        return;
      }
    }
    Runnable send =
        () -> {
          Runnable timed =
              new Countdown(calls.size() + 1, () -> attempt.tryLocked(calls, unnamed, then));
          calls.forEach((group, its) -> prepare(group, its, timed));
          timed.run();
        };
    if (plan.endChunkOfWrites()) {
      attempt.sendChunk(send);
    } else {
      send.run();
    }
  }

  /** A call must see the same time in its trial and in its chunk; an ordinary trial fixes that. */
  private void prepare(int group, List<Call> calls, Runnable then) {
    for (Call call : calls) {
      plan.predict(call);
      plan.use(call);
      call.expected = Conditions.RETURNED;
    }
    if (plan.hasTime(group)) {
      then.run();
      return;
    }
    // A trial carries its key twice, so a long key would not fit. A trial without calls also works.
    byte[] key = calls.getFirst().keys.getFirst().array();
    List<Call> probe =
        key.length > wholeMax / 4
            ? List.of()
            : List.of(new Call(group, rows.table().find("exists"), 0, Args.of(List.of(key)), 0));
    attempt.trial(group, probe, false, _ -> then.run());
  }

  /** Executes the writes among these tried calls. Reads need no check, as their keys are locked. */
  void execute(Collection<List<Call>> calls, Runnable then) {
    for (List<Call> its : calls) {
      for (Call call : its) {
        if (call.spec.isWrite()) {
          call.expected = Conditions.NO_ERROR;
          plan.add(call);
        }
      }
    }
    if (plan.endChunkOfWrites()) {
      attempt.sendChunk(then);
    } else {
      then.run();
    }
  }
}
