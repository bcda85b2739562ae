package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** How one FT command reaches the groups: directly, or as a part of a planned transaction. */
@NullMarked
public interface SearchPort {
  /** See {@link QueryStep#transaction}. */
  long transaction();

  /** Whether nobody waits for the command's reply any more. */
  boolean isOver();

  /**
   * Sets the action to run if the command is abandoned. Its other callbacks may then never be
   * called.
   */
  void onGiveUp(Runnable action);

  /** Runs {@code then} once a query at the groups would see the client's earlier writes. */
  void beforeQuery(Runnable then);

  /**
   * Sends a step of a query. Returns false if the group's queue is full.
   *
   * @param node the replica that has begun the query; 0 for none
   */
  boolean step(int group, int node, CommandSpec spec, Args args, ReplySink sink);

  /**
   * The consistency conditions that a replica of this group must meet before it executes a step of
   * the query.
   */
  ReadTerms terms(int group);

  /**
   * Records that a result shows a group's state at this log index, so that later reads are no
   * older.
   */
  void saw(int group, long index);

  /**
   * Releases the transaction's locks, and runs the transaction again later. If the deadline passes
   * first, the client gets the error {@code late}.
   */
  void retryTransaction(Failure late);

  /** Executes a command whose keys are in one group; a failure arrives as an error reply. */
  void call(CommandSpec spec, Args args, Consumer<byte[]> then);

  /**
   * Runs a procedure on the {@link SearchKey} in a transaction; a failure arrives as an error
   * reply.
   */
  void transact(Procedure procedure, Consumer<byte[]> then);

  /** Runs an action once the command's transaction has committed; at once if there is none. */
  void afterCommit(Runnable action);

  /** Runs an action if the command's transaction is given up, after which it may run again. */
  void afterAbort(Runnable action);

  /** Continues in a later turn of the loop. */
  void later(long nanos, Runnable then);

  /** The timing of the client's command. */
  Timing timing();
}
