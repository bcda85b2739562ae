package io.pontoon.node.replica.search;

import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state that search reads.
 *
 * @param stamp the log's time, by which indexes judge expiry
 */
@NullMarked
public record GroupState(
    Keyspace keyspace,
    Transactions transactions,
    SlotOwnership slots,
    IndexDefinitions definitions,
    LongSupplier stamp) {
  /** Sets the keyspace to the log's time, and returns that. */
  long useLogTime() {
    long now = stamp.getAsLong();
    keyspace.clock(now);
    return now;
  }

  /** The transaction whose uncommitted changes are in the keyspace, if there is one. */
  Transactions.@Nullable Id open() {
    Transactions.Open open = transactions.open();
    return open == null ? null : open.id();
  }

  /** Whether the open transaction has this number. */
  boolean isOpenBy(long transaction) {
    Transactions.Id open = open();
    return open != null && open.number() == transaction;
  }

  /** Whether the key may have an uncommitted value. */
  boolean isHeld(byte[] name) {
    return transactions.open() != null && transactions.locks().isHeld(name, 0, name.length);
  }
}
