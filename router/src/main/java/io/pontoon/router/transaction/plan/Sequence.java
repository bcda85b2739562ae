package io.pontoon.router.transaction.plan;

import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.function.Consumer;

/**
 * Procedures one after the other, answered in an array: the commands of a MULTI.
 *
 * @param steps must be complete when it is run
 */
public record Sequence(List<Procedure> steps) implements Procedure {
  /** So many steps run on one stack at most; those that need no trial answer at once. */
  private static final int DEPTH = 32;

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    RespWriter replies = new RespWriter(256);
    replies.array(steps.size());
    run(0, planner, replies, result);
  }

  private void run(int step, Planner planner, RespWriter replies, Consumer<byte[]> result) {
    if (planner.isOver()) {
      return;
    }
    if (replies.length() > 4 * ClientBatch.COMMAND_MAX) {
      planner.cancel("ERR the replies are larger than 64 MiB together; not executed");
    } else if (step == steps.size()) {
      result.accept(replies.toBytes());
    } else {
      steps
          .get(step)
          .run(
              planner,
              reply -> {
                replies.raw(reply);
                if (step % DEPTH == DEPTH - 1) {
                  planner.pause(() -> run(step + 1, planner, replies, result));
                } else {
                  run(step + 1, planner, replies, result);
                }
              });
    }
  }
}
