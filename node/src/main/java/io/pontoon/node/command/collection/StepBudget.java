package io.pontoon.node.command.collection;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Counts {@link Work} whose amount is not known beforehand against a command's limit of elements,
 * and throws a {@link Rejection} at that limit.
 */
@NullMarked
public final class StepBudget implements LongConsumer {
  private static final int BATCH = 16 * Work.STEPS_OF_ELEMENT;

  private final Execution x;
  private long uncounted;

  public StepBudget(Execution x) {
    this.x = x;
  }

  @Override
  public void accept(long steps) {
    uncounted += steps;
    if (uncounted >= BATCH) {
      Rejection.unless(x.mayLookAt(uncounted / Work.STEPS_OF_ELEMENT));
      uncounted %= Work.STEPS_OF_ELEMENT;
    }
  }
}
