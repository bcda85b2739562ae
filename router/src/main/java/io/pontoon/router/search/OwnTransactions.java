package io.pontoon.router.search;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.OwnSubmitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.limit.MemoryQuota;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Runs the transactions on the search catalog that a router begins without a client. */
@NullMarked
final class OwnTransactions {
  private static final Caller ROUTER =
      new Caller("", Permissions.decode("~*\n&*\n+@all"), MemoryQuota.NONE, 0, false);

  private final SearchContext context;
  private final Consumer<PlannedTransaction> transactions;

  OwnTransactions(SearchContext context, Consumer<PlannedTransaction> transactions) {
    this.context = context;
    this.transactions = transactions;
  }

  /**
   * Runs a transaction. {@code handler} gives the command of each attempt. An error reply cancels
   * the transaction.
   */
  void run(Function<Planner, SearchCommand> handler, ReplySink sink) {
    CommandSpec get = context.table.find("get");
    Procedure procedure =
        (planner, result) ->
            new SearchCall(
                    context,
                    new PlannedPort(planner, context.loop),
                    ROUTER,
                    get,
                    SearchCall.keyAnd(),
                    handler.apply(planner),
                    reply -> finish(planner, reply, result))
                .start();
    OwnSubmitter submitter = new OwnSubmitter(context.loop.clusterClient(), context.loop::now);
    transactions.accept(
        new PlannedTransaction(submitter, get, SearchCall.keyAnd(), procedure, sink));
  }

  private static void finish(Planner planner, byte[] reply, Consumer<byte[]> result) {
    if (planner.isOver()) {
      return;
    }
    if (ReplyScan.isError(reply, 0)) {
      planner.cancel(Failure.ofReply(reply, 0).text());
    } else {
      result.accept(reply);
    }
  }
}
