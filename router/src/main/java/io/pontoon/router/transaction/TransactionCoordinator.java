package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;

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
    this.driver = CommandBatch.driver(endings);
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

  public Endings endings() {
    return endings;
  }

  public TransactionContext context() {
    return context;
  }
}
