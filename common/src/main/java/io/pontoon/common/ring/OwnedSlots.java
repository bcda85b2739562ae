package io.pontoon.common.ring;

import org.jspecify.annotations.NullMarked;

/**
 * Tells a group which slots it owns. Routers check only the slots of the keys that a command names.
 * So the group must check the slot itself before it accesses any other key.
 */
@NullMarked
public interface OwnedSlots {
  OwnedSlots NONE =
      new OwnedSlots() {
        @Override
        public boolean owns(int slot) {
          return false;
        }

        @Override
        public boolean ownsAll() {
          return false;
        }
      };

  /** Whether a slot is known to belong to this group, and is not frozen for a move. */
  boolean owns(int slot);

  boolean ownsAll();

  /**
   * Returns the first slot that the group does not serve, from {@code from} to {@code end},
   * exclusive. Returns {@code end} if the group serves them all. {@code epoch} is the epoch of the
   * router's cluster map.
   *
   * <p>A command within a transaction uses {@link #NONE}, and always gets {@code end}. It needs no
   * check, because the transaction has already locked every slot at that slot's owner.
   */
  default int firstRedirected(int from, int end, long epoch) {
    return end;
  }
}
