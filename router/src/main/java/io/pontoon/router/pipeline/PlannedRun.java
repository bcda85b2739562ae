package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.transaction.TransactionCoordinator.Command;
import io.pontoon.router.transaction.plan.CombinedCommands;
import io.pontoon.router.transaction.plan.KnownCommands;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Consecutive commands that are planned as one transaction, because some reach linked keys. */
@NullMarked
record PlannedRun(List<Command> commands) implements ReplySink {
  static PlannedTransaction of(List<Command> commands) {
    Command first = commands.getFirst();
    List<KnownCommands.Command> calls = commands.stream().map(PlannedRun::call).toList();
    if (commands.size() == 1) {
      // A single command needs no array around its reply, so it can share a transaction with the
      // commands of other clients.
      Procedure only = procedure(calls.getFirst());
      return new PlannedTransaction(
          first.session(), first.spec(), first.args(), only, first.sink());
    }
    PlannedTransaction transaction =
        new PlannedTransaction(
            first.session(),
            first.spec(),
            first.args(),
            CombinedCommands.of(calls, PlannedRun::inOrder),
            new PlannedRun(commands));
    transaction.standFor(commands.stream().map(Command::sink).toList());
    return transaction;
  }

  private static KnownCommands inOrder(List<KnownCommands.Command> calls) {
    return new KnownCommands(
        calls, new Sequence(calls.stream().map(PlannedRun::procedure).toList()));
  }

  private static KnownCommands.Command call(Command command) {
    int flags = command.session().resp3() ? CommandCodec.RESP3 : 0;
    return new KnownCommands.Command(command.spec(), flags, command.args());
  }

  private static Procedure procedure(KnownCommands.Command call) {
    return (planner, reply) -> {
      if (planner.isOverMemory() && call.spec().denyOom()) {
        reply.accept(Failure.of(CommandErrors.OUT_OF_MEMORY).reply());
      } else {
        planner.call(call.spec(), call.flags(), call.args(), true, reply);
      }
    };
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    int at = ReplyScan.afterLine(from, offset);
    for (Command each : commands) {
      int end = ReplyScan.after(from, at);
      each.sink().onReply(from, at, end - at);
      at = end;
    }
  }

  /**
   * Handles a failure of the entire transaction. If a single command, or the number of commands,
   * may have caused it, each command is executed again by itself.
   */
  @Override
  public void onError(Failure failure) {
    byte[] error = failure.reply();
    boolean isOfCluster =
        failure.isIndeterminate() || CommandErrors.isOfTheMoment(error, 0, error.length);
    for (Command each : commands) {
      if (isOfCluster) {
        each.sink().onError(failure);
      } else {
        each.sink().onMoved();
      }
    }
  }
}
