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
   * The command's groups lock the keys, prepare their parts and commit.
   *
   * @param isByKeys whether the command needs a transaction only because its keys are currently in
   *     several groups. It can then share one transaction with adjacent commands of its pipeline
   */
  record Transaction(boolean isByKeys, @Nullable Planned fallback) implements CommandPath {}

  /**
   * The router finds the keys by trial runs, and then commits a transaction. The constants name the
   * reason.
   */
  enum Planned implements CommandPath {
    /** The command has a script or a search. */
    SCRIPT,
    /** The command reaches keys that are linked to its own. */
    LINKS,
    /**
     * The command moves elements between groups. An ordinary transaction would have to fetch the
     * entire values.
     */
    ELEMENTS,
    /** A SCAN in the block must see the values that the block has moved between groups. */
    SCAN;

    @Override
    public @Nullable CommandPath fallback() {
      return null;
    }
  }

  /**
   * The router built the command for one group, but slots have moved since. The command is not
   * executed, and the code that sent it receives {@code signal}.
   */
  record Bounce(Signal signal) implements CommandPath {
    @Override
    public @Nullable CommandPath fallback() {
      return null;
    }
  }

  /** The paths that have no parameters. */
  enum Fixed implements CommandPath {
    /** The router's own handler answers the command. */
    HANDLER,
    /** The handler waits for data at each group that has one of the keys. */
    BLOCKING,
    /** One group executes it as a script, and undoes it if it needs keys of another. */
    SCRIPT,
    /**
     * The leaders of all its groups read in parallel, and the router checks that the replies form a
     * snapshot.
     */
    SNAPSHOT_READ,
    /** Each group executes its own keys, and the parts are not atomic together. */
    SPLIT,
    /** Each group executes it, and the router combines the replies. */
    EVERY_GROUP,
    /** The groups answer one after the other, as the cursor directs. */
    SCAN,
    /** A randomly chosen group that has keys answers the command. */
    RANDOM_KEY,
    /** The command's arguments are invalid and name no key, so any group can return the error. */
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
