package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entry to transactions over several groups, one for each loop. A {@link RetryDriver} queues
 * and batches each {@link ClientTransaction} and makes one {@link Attempt} after the other; {@link
 * Endings} tell the groups the outcome of each.
 */
public final class TransactionCoordinator {

  private final TransactionContext context;
  private final Endings endings;
  private final RetryDriver<ClientTransaction> driver;

  public TransactionCoordinator(CommandTable table, TransactionLoop loop, Randomness randomness) {
    this.context = new TransactionContext(table, loop, randomness);
    this.endings = new Endings(table, context);
    this.driver = CommandBatch.driver(endings, this::runGathered);
  }

  /**
   * Carries out one command, or a transaction that holds several. For it to keep its place among
   * those of its client, the caller sees to it that none is under way.
   *
   * @param command is kept
   */
  public void run(Submitter session, CommandSpec spec, Args command, long since, ReplySink sink) {
    endings.sendCommits();
    NumberedWrite write =
        spec == context.compound.once() ? NumberedWrite.read(context.compound, command) : null;
    ClientTransaction transaction =
        write == null
            ? new ClientTransaction(context, session, spec, command, null, sink)
            : new ClientTransaction(context, session, write.spec(), write.args(), write, sink);
    driver.run(transaction, since, !transaction.mayTakeLong());
    transaction.dropParts(); // if it has to wait, slots may move meanwhile
  }

  /** Runs a block again with a new deadline, because one group would not have waited for slots. */
  private void runGathered(Command block, @Nullable NumberedWrite numbered) {
    ClientTransaction transaction =
        new ClientTransaction(
            context, block.session(), block.spec(), block.args(), numbered, block.sink());
    transaction.isGathered = true;
    driver.run(transaction, context.loop.now(), !transaction.mayTakeLong());
    transaction.dropParts();
  }

  /** One command or MULTI block of {@link #runAsOne}; its arguments are kept. */
  public record Command(Submitter session, CommandSpec spec, Args args, ReplySink sink) {}

  /**
   * Executes consecutive commands of one client in one transaction, in their order. None may need
   * values of another group, watch keys or have a number. If the transaction fails as a whole and
   * nothing was done, each sink gets {@link ReplySink#onMoved}, and may try its command alone.
   */
  public void runAsOne(List<Command> commands, long since) {
    endings.sendCommits();
    ClientTransaction transaction = ClientTransaction.of(context, commands);
    driver.run(transaction, since, !transaction.mayTakeLong());
    transaction.dropParts();
  }

  /** Executes as a plan what an ordinary transaction cannot execute as one group would. */
  public interface Planning {
    /**
     * Plans a command or block. A block that flushes large groups has its slots gathered instead.
     *
     * @param numbered null for a write without a number
     * @param gathered executes it as an ordinary transaction again; null if slots must not move
     */
    void plan(Command command, @Nullable NumberedWrite numbered, @Nullable Runnable gathered);

    /** Tries to move slots so that a block needs no plan, and then runs {@code gathered}. */
    void gather(Command block, Runnable gathered);
  }

  /** Must be called before the first transaction. */
  public void handOverTo(Planning planning) {
    context.planning = planning;
  }

  public Endings endings() {
    return endings;
  }

  public TransactionContext context() {
    return context;
  }
}
