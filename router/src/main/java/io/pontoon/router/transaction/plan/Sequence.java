package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplyComposer;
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
    ReplyComposer replies = new ReplyComposer(new RespWriter(256));
    replies.writer().array(steps.size());
    run(0, planner, replies, planner.heldBytes(), result);
  }

  private void run(
      int step, Planner planner, ReplyComposer replies, long heldBefore, Consumer<byte[]> result) {
    // The replies count twice, because they are joined into one array at the end.
    if (planner.isOver() || !planner.holdOnly(heldBefore + 2L * replies.length())) {
      return;
    }
    if (replies.length() > UploadHeader.COMMAND_MAX) {
      planner.cancel("ERR the replies are larger than 1 GiB together; not executed");
    } else if (step == steps.size()) {
      result.accept(replies.toBytes());
    } else {
      steps
          .get(step)
          .run(
              planner,
              reply -> {
                replies.add(reply);
                if (step % DEPTH == DEPTH - 1) {
                  planner.pause(() -> run(step + 1, planner, replies, heldBefore, result));
                } else {
                  run(step + 1, planner, replies, heldBefore, result);
                }
              });
    }
  }
}
