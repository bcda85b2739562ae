package io.pontoon.router.command.plan;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.scatter.FlushSyntax;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.KnownCommands;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Plans a command or MULTI block that began as an ordinary transaction, and so has only commands
 * that groups execute. One for each loop.
 */
@NullMarked
public final class HandedOver implements TransactionCoordinator.Planning {
  private final CompoundCommand compound;
  private final RetryDriver<PlannedTransaction> planned;
  private final BlockGathering gathering;

  public HandedOver(
      CommandTable table, TransactionLoop loop, RetryDriver<PlannedTransaction> planned) {
    this.gathering = new BlockGathering(table, loop, planned);
    this.compound = new CompoundCommand(table);
    this.planned = planned;
  }

  @Override
  public void plan(
      TransactionCoordinator.Command command,
      @Nullable NumberedWrite numbered,
      @Nullable Runnable gathered) {
    if (gathered != null && gathering.mayAvoidPlannedFlush(command.args())) {
      gathering.ifGroupIsLarge(
          command,
          () -> gather(command, gathered),
          () -> plan(command, numbered),
          new Sink(command.sink(), true));
    } else {
      plan(command, numbered);
    }
  }

  @Override
  public void gather(TransactionCoordinator.Command block, Runnable gathered) {
    gathering.gather(block, gathered);
  }

  private void plan(TransactionCoordinator.Command command, @Nullable NumberedWrite numbered) {
    Args args = command.args();
    int protocol = command.session().resp3() ? CommandCodec.RESP3 : 0;
    boolean isBlock = compound.isTransaction(command.spec());
    int database = command.session().database() << CommandCodec.DATABASE_SHIFT;
    Procedure procedure =
        isBlock
            ? ofBlock(args, protocol)
            : step(new KnownCommands.Command(command.spec(), protocol | database, args));
    PlannedTransaction transaction =
        new PlannedTransaction(
            command.session(), command.spec(), args, procedure, new Sink(command.sink(), isBlock));
    transaction.number(numbered);
    transaction.handedOver();
    if (isBlock && args.length(0) > 0) {
      transaction.watch(ByteBuffer.wrap(args.bytes(0)).getLong(), compound.watched(args));
    }
    planned.run(transaction);
  }

  private Procedure ofBlock(Args block, int protocol) {
    List<KnownCommands.Command> commands = new ArrayList<>();
    for (int i = compound.firstCommand(block); i < block.count(); i++) {
      int database =
          CommandCodec.flags(block.array(), block.offset(i)) >>> CommandCodec.DATABASE_SHIFT;
      commands.add(
          new KnownCommands.Command(
              compound.command(block, i),
              protocol | (database << CommandCodec.DATABASE_SHIFT),
              CompoundCommand.held(block, i)));
    }
    return new KnownCommands(
        commands.stream().filter(HandedOver::isWhole).toList(),
        new Sequence(commands.stream().map(HandedOver::step).toList()));
  }

  private static boolean isWhole(KnownCommands.Command command) {
    return command.spec().hasWholeKeys(command.args().count());
  }

  /** Values that are too large even for a plan abort the block, so that none of it takes effect. */
  private static Procedure step(KnownCommands.Command command) {
    if (!isWhole(command)) {
      return CommandPlanner.failing(CommandErrors.wrongArity(command.spec()));
    }
    if (FlushSyntax.isFlush(command.spec()) && !FlushSyntax.isValid(command.args())) {
      return CommandPlanner.failing("ERR syntax error");
    }
    return (planner, then) ->
        planner.call(
            command.spec(),
            command.flags(),
            command.args(),
            true,
            reply -> {
              if (Signal.of(reply) instanceof Signal.TooLarge(String error)) {
                planner.cancel(error);
              } else {
                then.accept(reply);
              }
            });
  }

  private record Sink(ReplySink client, boolean isBlock) implements ReplySink {
    @Override
    public Timing timing() {
      return client.timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      client.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      // The kind TOO_LARGE would have the block planned once more.
      Failure last =
          failure.is(Failure.Kind.TOO_LARGE)
              ? new Failure(Failure.Kind.OTHER, failure.ofExec().text())
              : failure.ofExec();
      client.onError(isBlock ? last : failure);
    }
  }
}
