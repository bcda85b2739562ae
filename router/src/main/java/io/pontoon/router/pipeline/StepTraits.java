package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A set of {@link StepTrait}s. All sets exist in advance, so routing a step allocates nothing. */
@NullMarked
@SuppressWarnings("EnumOrdinal") // The bits are neither stored nor sent.
public record StepTraits(int bits) {
  private static final StepTraits[] ALL =
      IntStream.range(0, 1 << StepTrait.values().length)
          .mapToObj(StepTraits::new)
          .toArray(StepTraits[]::new);

  /** The traits that follow from a command's row alone. */
  public static StepTraits of(CommandSpec row) {
    return ALL[0]
        .with(StepTrait.SLICED, row.has(Trait.SLICED))
        .with(StepTrait.SLOW_READ, !row.isWrite() && CommandCost.isVariable(row));
  }

  public boolean has(StepTrait trait) {
    return (bits & (1 << trait.ordinal())) != 0;
  }

  /** Returns this set with the trait added, if the condition holds. */
  public StepTraits with(StepTrait trait, boolean condition) {
    return condition ? ALL[bits | (1 << trait.ordinal())] : this;
  }
}
