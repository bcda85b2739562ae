package io.pontoon.common.ring;

import org.jspecify.annotations.NullMarked;

/**
 * The slots in which a group may access keys that a command does not name, so that no router has
 * checked their owner.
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
   * Returns the first slot from {@code from} to {@code end}, exclusive, that the group does not
   * serve for a router whose cluster map has this epoch; {@code end} if it serves them all. A
   * command within a transaction uses {@link #NONE} and always gets {@code end}, because the
   * transaction has locked every slot at the group that its map shows as the owner.
   */
  default int firstRedirected(int from, int end, long epoch) {
    return end;
  }
}
