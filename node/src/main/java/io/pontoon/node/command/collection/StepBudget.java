package io.pontoon.node.command.collection;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Counts {@link Work} whose amount is not known beforehand. A command may examine only a limited
 * number of elements, and the steps count against that limit. Exceeding the limit throws a {@link
 * Rejection}.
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
