package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/**
 * How a router executes a command that concerns several groups. It is the field {@code across} of
 * the command's row in the command table, and clients do not see it. A command that can have
 * several keys must have a strategy.
 */
@NullMarked
public enum Across {
  /** The command has at most one key, goes to every group, or is executed by the router. */
  NONE,
  /** Each group gets the keys that it owns. Implied by the route {@code SPLIT_KEYS}. */
  SPLIT,
  /**
   * The values are fetched and one group computes the reply. Implied by the row's {@code combine}.
   */
  GATHER,
  /** Each group gets the streams that it owns, with their IDs. */
  STREAMS,
  /** The values of the command's source keys are transferred to the group of its destination. */
  VALUES,
  /** Like {@link #VALUES}, but the command's patterns (BY, GET) can also name keys of any group. */
  PATTERNS,
  /** Like {@link #VALUES}, and the source is deleted. */
  RENAME,
  /** Like {@link #RENAME}, unless the destination exists. */
  RENAME_IF_NEW,
  /**
   * Each group sets the keys that it owns, unless one of the command's keys exists in any group.
   */
  IF_ALL_NEW,
  /** Each group sets its own keys, unless any group fails. In MULTI, as {@link #VALUES}. */
  ALL_OR_NONE,
  /** Each group sets its own keys. With NX or XX the values are transferred to one group. */
  PAIRS_WITH_OPTIONS,
  /** The command pops from the first key that exists; the reply begins with that key. */
  POP,
  /** One list element is transferred from the first key to the second. */
  MOVE_ELEMENT,
  /** One set member is transferred from the first key to the second. */
  MOVE_MEMBER,
  /** The command contains other commands, each of which has its own strategy. */
  TRANSACTION,
  /** A script that was meant for one group. If its keys are in several, the router executes it. */
  SCRIPT,
  /**
   * The command waits for keys, or probes them. If the keys are in several groups, the router asks
   * each group separately.
   */
  WAIT,
  /**
   * The command watches keys. If the keys are in several groups, no group watches them; the
   * transaction checks them at EXEC instead.
   */
  WATCH,
  /** One group's part of a larger command; its sender makes new parts when slots move. */
  PART,
  /**
   * The command is sent with the keys of one group. If a slot move splits them between groups, it
   * runs as a transaction or fails.
   */
  WHOLE,
  /** The command goes to the group of the slot that its argument names. */
  SLOT,
  /** The command visits the groups in the order that its cursor gives. */
  SCAN,
  /** The command returns a key of a random group that has keys. */
  RANDOM_KEY,
  /** Every group swaps two databases in one transaction. */
  SWAP;

  /** Whether commands with this strategy name no keys. */
  boolean isKeyless() {
    return this == SLOT || this == SCAN || this == RANDOM_KEY || this == SWAP;
  }

  public boolean renames() {
    return this == RENAME || this == RENAME_IF_NEW;
  }
}
