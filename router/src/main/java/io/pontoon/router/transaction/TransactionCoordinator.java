package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionQueue.Batch;
import java.util.List;

/**
 * Leads the transactions of one loop whose keys are in several groups. A {@link ClientTransaction}
 * waits in the {@link TransactionQueue} while another one has its keys, and leaves in a {@link
 * JointTransaction}. That makes one {@link Attempt} after the other, and {@link Endings} tell the
 * groups what has come of each.
 */
public final class TransactionCoordinator {

  private static final String HELD =
      "BUSY transactions hold its keys for longer than the deadline; not executed";

  /** How often those that wait are looked through for some whose deadline has passed. */
  private static final long WAITING_NANOS = 50_000_000;

  private final TransactionContext context;
  private final Endings endings;
  private final TransactionQueue<ClientTransaction> queue = new TransactionQueue<>();
  private boolean waitingWatched;

  public TransactionCoordinator(CommandTable table, TransactionLoop loop, Randomness randomness) {
    this.context = new TransactionContext(table, loop, randomness);
    this.endings = new Endings(table, context);
  }

  /**
   * Carries out one command, or a transaction that holds several. For it to keep its place among
   * those of its client, the caller sees to it that none is under way.
   *
   * @param command is kept
   */
  public void run(Submitter session, CommandSpec spec, Args command, long since, ReplySink sink) {
    endings.sendCommits();
    if (spec == context.compound.once()) {
      NumberedWrite write = NumberedWrite.read(context.compound, command);
      begin(
          new ClientTransaction(context, session, write.spec(), write.args(), write, since, sink));
    } else {
      begin(new ClientTransaction(context, session, spec, command, null, since, sink));
    }
  }

  public Endings endings() {
    return endings;
  }

  public TransactionContext context() {
    return context;
  }

  private void begin(ClientTransaction transaction) {
    TransactionParts parts = transaction.firstParts();
    if (transaction.mayTakeLong(parts)) {
      new JointTransaction(this, transaction).begin(parts);
      return;
    }
    Batch<ClientTransaction> batch = queue.add(transaction);
    if (batch == null) {
      watchWaiting();
    } else {
      new JointTransaction(this, batch).begin(parts);
    }
  }

  private void begin(List<Batch<ClientTransaction>> batches) {
    endings.sendCommits(); // their keys are free only then
    batches.forEach(batch -> new JointTransaction(this, batch).begin());
  }

  /** Whoever has waited for the keys of these may begin. */
  void ended(Batch<ClientTransaction> batch) {
    begin(queue.end(batch));
  }

  /** Transactions that wait for others of this loop do so until their deadline. */
  private void watchWaiting() {
    if (!waitingWatched) {
      waitingWatched = true;
      context.loop.later(WAITING_NANOS, this::failOverdue);
    }
  }

  private void failOverdue() {
    waitingWatched = false;
    long now = context.loop.now();
    queue.removeIf(each -> now >= each.deadline).forEach(each -> each.failed(Failure.of(HELD)));
    begin(queue.next());
    if (!queue.isEmpty()) {
      watchWaiting();
    }
  }
}
