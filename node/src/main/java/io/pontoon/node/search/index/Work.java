package io.pontoon.node.search.index;

import io.pontoon.node.search.task.Budget;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/** A part of a document's update that can be continued in a later slice. */
@NullMarked
@FunctionalInterface
interface Work {
  /** The units for adding or removing one term, tag or number. */
  int RECORD = 50;

  /** Continues the work. Returns true when it is complete, and false if the budget ran out. */
  boolean step(Budget budget);

  /**
   * Calls an action with each number below {@code count}, and charges {@link #RECORD} for each
   * call.
   */
  static Work forEach(int count, IntConsumer action) {
    int[] next = {0};
    return budget -> {
      for (; next[0] < count && !budget.isSpent(); budget.spend(RECORD)) {
        action.accept(next[0]++);
      }
      return next[0] == count;
    };
  }

  /** Wraps an action that is too short to need slices. */
  static Work once(Runnable action) {
    return _ -> {
      action.run();
      return true;
    };
  }
}
