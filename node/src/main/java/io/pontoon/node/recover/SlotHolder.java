package io.pontoon.node.recover;

import io.pontoon.node.migration.SlotOwnership;
import org.jspecify.annotations.NullMarked;

/** What {@link RecoveryPlan#owner} must know of a group. */
@NullMarked
public interface SlotHolder {
  SlotOwnership ownership();

  /** Whether the group has all keys of the slot, which may be frozen. */
  boolean hasKeysOf(int slot);
}
