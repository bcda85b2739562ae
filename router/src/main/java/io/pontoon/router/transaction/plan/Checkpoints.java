package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.transaction.plan.Plan.Call;
import io.pontoon.router.transaction.transfer.TransferRows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces the planned writes to a small value by the value, at cluster versions without chunks.
 * The trials of a long loop over that value would otherwise take quadratic time.
 */
@NullMarked
final class Checkpoints {
  /**
   * After so many writes to a small value, trials begin with the value instead of repeating them.
   */
  private static final int CHECKPOINT_WRITES = 128;

  /** A value is small with so many bytes for each of these writes. */
  private static final int CHECKPOINT_BYTES = 64;

  private final PlannedAttempt attempt;
  private final Plan plan;
  private final TransferRows rows;

  Checkpoints(PlannedAttempt attempt, Plan plan, TransferRows rows) {
    this.attempt = attempt;
    this.plan = plan;
    this.rows = rows;
  }

  /** Runs {@code then} after a checkpoint of the call's key, if one is due. */
  void before(Call call, Runnable then) {
    List<Call> writes = attempt.mayStream() ? List.of() : plan.writesBefore(call);
    if (writes.size() < CHECKPOINT_WRITES
        || Integer.bitCount(writes.size() / 2) > 1
        || !writes.stream().allMatch(each -> isOfSameKey(each, call))) {
      then.run();
      return;
    }
    byte[] key = call.args.bytes(0);
    byte[] usage = "USAGE".getBytes(StandardCharsets.US_ASCII);
    peek(
        writes,
        rows.memoryUsage(),
        List.of(usage, key),
        size -> {
          if (size[0] != ':'
              || ReplyScan.number(size, 0) > (long) CHECKPOINT_BYTES * writes.size()) {
            then.run();
            return;
          }
          peek(
              writes,
              rows.fetch(),
              List.of(key),
              fetched -> {
                if (fetched[0] == '*') {
                  ByteBuffer value = ReplyScan.strings(fetched, 0).getFirst();
                  Args args =
                      Args.of(
                          List.of(
                              key, Arrays.copyOfRange(fetched, value.position(), value.limit())));
                  plan.checkpoint(new Call(call.group, rows.assign(), call.flags, args, call.seed));
                }
                then.run();
              });
        });
  }

  /** Whether a write concerns the call's only key, in its database, and no other. */
  private static boolean isOfSameKey(Call write, Call call) {
    return call.keys.size() == 1
        && call.spec.firstKey() == 1
        && write.keys.equals(call.keys)
        && !write.spec.has(Trait.TO_OTHER_DATABASE)
        && Arrays.equals(write.args.bytes(0), call.args.bytes(0));
  }

  /** A trial of a read that is no part of the plan. */
  private void peek(
      List<Call> writes, CommandSpec read, List<byte[]> words, Consumer<byte[]> then) {
    int group = writes.getFirst().group;
    List<Call> calls = new ArrayList<>(writes);
    calls.add(new Call(group, read, 0, Args.of(words), 0));
    attempt.trial(group, calls, false, then);
  }
}
