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
}
