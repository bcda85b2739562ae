package io.pontoon.node.search.task;

import org.jspecify.annotations.NullMarked;

/**
 * One group's part of a query. The index must not change between its first and last step. A task
 * holds no native memory, so its owner can cancel it by dropping the reference.
 */
@NullMarked
public interface QueryTask {
  /**
   * Works until the budget is spent, or a transaction holds a key that the task needs. Returns true
   * when done.
   *
   * @throws io.pontoon.common.search.SearchException if the query exceeds a bound
   */
  boolean step(Budget budget);

  /** The group's answer, once {@link #step} has returned true. */
  byte[] result();

  /** The approximate heap that the task currently holds. */
  long heapBytes();
}
