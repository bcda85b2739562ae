package io.pontoon.router.transaction.plan;

import java.util.function.Consumer;

/**
 * A transaction that chooses its commands by the replies to those before: a script, for example.
 */
@FunctionalInterface
public interface Procedure {
  /**
   * Runs from the beginning, on the loop's thread. After a conflict it is run again with another
   * planner, so it must have no effect but through that. A run that is given up gets no more
   * replies.
   *
   * @param result takes the reply for the client, in RESP
   */
  void run(Planner planner, Consumer<byte[]> result);
}
