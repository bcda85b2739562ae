package io.pontoon.tests.check.serial;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The exception to a connection's order: commands that were in flight during a failure may be
 * reordered between groups. Such commands keep their order only with those that use a key of the
 * same partition.
 *
 * @param applies whether a transaction is exempt
 * @param partitionOf the same text for keys that are always in one group
 */
@NullMarked
public record OrderExemption(Predicate<Transaction> applies, UnaryOperator<String> partitionOf) {
  /** No transaction is exempt. */
  public static final OrderExemption NONE = new OrderExemption(transaction -> false, key -> key);
}
