package io.pontoon.tests.check.serial;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The exception to a connection's order: commands that were in flight during a failure may be
 * reordered between groups. They must keep their order only relative to commands that use a key of
 * the same partition.
 *
 * @param applies whether a transaction is exempt
 * @param partitionOf maps a key to the name of its partition, a set of keys that are always in one
 *     group
 */
@NullMarked
public record OrderExemption(Predicate<Transaction> applies, UnaryOperator<String> partitionOf) {
  /** No transaction is exempt. */
  public static final OrderExemption NONE = new OrderExemption(transaction -> false, key -> key);
}
