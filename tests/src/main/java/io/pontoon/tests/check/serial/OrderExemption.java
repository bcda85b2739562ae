package io.pontoon.tests.check.serial;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * An exemption from the rule that a connection's commands take effect in order. Commands that were
 * in flight during a failure may be reordered between groups. Two such commands must keep their
 * order only if they use keys of the same partition.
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
