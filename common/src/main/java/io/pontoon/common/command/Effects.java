package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/**
 * How a write is reported in keyspace events, statistics and a mirror: the fields {@code event},
 * {@code counts} and {@code mirror} of its row. In the row, {@code event} is the event's name in
 * lower case, or one of the other rules in upper case.
 *
 * @param event the name for {@link Rule#NAMED}; else empty
 */
@NullMarked
public record Effects(Rule rule, String event, Counts counts, MirrorRule mirror) {
  /** Which keyspace events the changed keys get, in addition to {@code new} and {@code del}. */
  public enum Rule {
    /** The event that the command's row names. */
    NAMED,
    /** The events that the handler names, if any. */
    BY_HANDLER,
    /** {@code set}, and {@code expire} if the key has an expiry. */
    SET,
    /** Like {@link #SET}; the options follow the value and may include KEEPTTL. */
    SET_WITH_OPTIONS,
    /** {@code expire}, then {@code set}. The options follow the command's key-value pairs. */
    SET_PAIRS_WITH_OPTIONS,
    /** {@code del}, {@code expire} or {@code persist}, depending on the key's state afterwards. */
    LIFETIME,
    RENAME,
    MOVE,
    COPY,
    RESTORE,
    /**
     * A push event and a pop event, for the list ends that the arguments name; by default a pop
     * from the right and a push to the left.
     */
    MOVE_ELEMENT,
    MOVE_MEMBER,
    /** {@code lpop} or {@code rpop}, depending on the argument after the keys. */
    POP_LIST,
    /** {@code zpopmin} or {@code zpopmax}, depending on the argument after the keys. */
    POP_SORTED_SET
  }

  /** The counter of {@code STATS} and {@code INFO storage} that a successful call adds to. */
  public enum Counts {
    NONE,
    SETS,
    DELETES
  }
}
