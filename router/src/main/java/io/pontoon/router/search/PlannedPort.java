package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.SearchException;
import io.pontoon.router.cluster.group.FollowerReads;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link SearchPort} of an FT command in MULTI or a script. A query locks all keys until the
 * commit.
 */
@NullMarked
public final class PlannedPort implements SearchPort {
  private static final long RETRY_NANOS = 200_000_000;

  private final Planner planner;
  private final TransactionLoop loop;

  public PlannedPort(Planner planner, TransactionLoop loop) {
    this.planner = planner;
    this.loop = loop;
  }

  @Override
  public Timing timing() {
    return planner.timing();
  }

  @Override
  public long transaction() {
    return planner.transaction();
  }

  @Override
  public boolean isOver() {
    return planner.isOver();
  }

  @Override
  public void onGiveUp(Runnable action) {
    planner.afterAbort(action);
  }

  @Override
  public void beforeQuery(Runnable then) {
    if (!planner.showWrites(then)) {
      throw new SearchException(
          "ERR a query cannot follow FLUSHALL, FLUSHDB or SWAPDB in the same transaction or"
              + " script");
    }
  }

  @Override
  public boolean step(int group, int node, CommandSpec spec, Args args, ReplySink sink) {
    FollowerReads reads = loop.clusterClient().reads();
    ReadTerms.Mode mode = ReadTerms.Mode.LEASE;
    ReplySink to = timing().timed(sink);
    return reads.alone(
        group,
        node,
        () -> reads.add(group, mode, 0, ReadTerms.NO_BOUND, spec.id(), 0, args, to, loop.now()));
  }

  @Override
  public ReadTerms terms(int group) {
    return ReadTerms.LEADER;
  }

  @Override
  public void saw(int group, long index) {
    // Nothing to record: the client's session learns the later log indexes at which the transaction
    // is prepared.
  }

  @Override
  public void retryTransaction(Failure late) {
    planner.retry(RETRY_NANOS, late);
  }

  @Override
  public void call(CommandSpec spec, Args args, Consumer<byte[]> then) {
    planner.call(spec, spec.isWrite() ? CommandCodec.ALLOW_OOM : 0, args, true, then);
  }

  @Override
  public void transact(Procedure procedure, Consumer<byte[]> then) {
    procedure.run(planner, then);
  }

  @Override
  public void afterCommit(Runnable action) {
    planner.afterCommit(action);
  }

  @Override
  public void afterAbort(Runnable action) {
    if (planner.isOver()) {
      action.run();
    } else {
      planner.afterAbort(action);
    }
  }

  /** Continues after a delay, and renews the transaction's locks before it does. */
  @Override
  public void later(long nanos, Runnable then) {
    loop.later(
        nanos,
        () -> {
          if (planner.isOver()) {
            then.run();
          } else {
            planner.pause(then);
          }
        });
  }
}
