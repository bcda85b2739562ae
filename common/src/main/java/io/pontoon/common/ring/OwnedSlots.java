package io.pontoon.common.ring;

import org.jspecify.annotations.NullMarked;

/** The slots whose keys a group may use although no router has routed them there. */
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

  /** Whether a slot is known to be this group's and is not frozen. */
  boolean owns(int slot);

  boolean ownsAll();

  /**
   * The first slot from {@code from} on that the group does not serve for a sender with the map of
   * this epoch; {@code end} if it serves all before that. A command within a transaction has {@link
   * #NONE} and gets {@code end}: the transaction has locked all slots where its map shows them.
   */
  default int firstRedirected(int from, int end, long epoch) {
    return end;
  }
}
