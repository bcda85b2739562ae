package io.pontoon.router.dispatch;

import io.pontoon.common.command.wire.Signal;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How a command or a MULTI block is executed. {@link PathChooser} makes the only choice. */
@NullMarked
sealed interface CommandPath {
  /** The path to take if this one fails without any effect; null if the failure is final. */
  @Nullable CommandPath fallback();

  /** The group that has all its keys executes it. */
  record OneGroup(int group, @Nullable Planned fallback) implements CommandPath {}

  /**
   * Its groups lock the keys, prepare their parts and commit.
   *
   * @param isByKeys whether only the current placement of its keys makes it a transaction. It can
   *     then share one with its neighbours in a pipeline
   */
  record Transaction(boolean isByKeys, @Nullable Planned fallback) implements CommandPath {}

  /** The router finds its keys by trial runs, and then commits a transaction. By the reason. */
  enum Planned implements CommandPath {
    /** It has a script or a search. */
    SCRIPT,
    /** It reaches keys that are linked to its own. */
    LINKS,
    /** It moves elements between groups, for which a transaction would fetch whole values. */
    ELEMENTS,
    /** Its SCAN must see the values that it has moved between groups. */
    SCAN;

    @Override
    public @Nullable CommandPath fallback() {
      return null;
    }
  }

  /** A router built it for one group, and slots have moved. Its sender gets the signal. */
  record Bounce(Signal signal) implements CommandPath {
    @Override
    public @Nullable CommandPath fallback() {
      return null;
    }
  }

  /** The paths that have no parameters. */
  enum Fixed implements CommandPath {
    /** The router's handler for its row answers it. */
    HANDLER,
    /** Its handler waits for data at each group of its keys. */
    BLOCKING,
    /** One group executes it as a script, and undoes it if it needs keys of another. */
    SCRIPT,
    /** All its leaders read at once, and the router checks that they show one moment. */
    SNAPSHOT_READ,
    /** Each group executes its own keys, and the parts are not atomic together. */
    SPLIT,
    /** Each group executes it, and the router combines the replies. */
    EVERY_GROUP,
    /** The groups answer one after the other, by its cursor. */
    SCAN,
    /** A random group that has keys answers. */
    RANDOM_KEY,
    /** Its arguments are invalid and name no key, so any group can return the error. */
    NO_KEYS,
    /** The router returns the error for an invalid slot number. */
    INVALID_SLOT,
    /** The router returns CROSSSLOT. */
    CROSS_SLOT;

    @Override
    public @Nullable CommandPath fallback() {
      return switch (this) {
        case SCRIPT -> Planned.SCRIPT;
        case SNAPSHOT_READ -> new Transaction(false, null);
        default -> null;
      };
    }
  }
}
