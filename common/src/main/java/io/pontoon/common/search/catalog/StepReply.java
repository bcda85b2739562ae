package io.pontoon.common.search.catalog;

import org.jspecify.annotations.NullMarked;

/**
 * A replica's answer to a {@link QueryStep}, sent as a bulk string.
 *
 * @param outdated whether the group's copy of the catalog is older than the router's
 * @param refused with a result: the slots that it does not cover, as a bit set
 * @param stamp with a result: distinguishes this result from another one of the same query
 * @param length of the whole result; -1 if the group serves none of the slots
 * @param piece the bytes of the result from the requested offset on
 * @param applied with a result: a varint for each of the {@link QueryGroups}, which is its applied
 *     index plus one, or 0 if the result leaves the group out
 * @param copying with {@link Status#WAITING}: whether a copy between groups has made progress in a
 *     group of the query since its last step
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record StepReply(
    Status status,
    boolean outdated,
    byte[] refused,
    long stamp,
    int length,
    byte[] piece,
    byte[] applied,
    boolean copying) {
  /** New constants go to the end. */
  public enum Status {
    RESULT,
    /**
     * The replica has done one slice of work and is not finished; the router asks again
     * immediately.
     */
    WORKING,
    /** A transaction or another query blocks this one. */
    WAITING,
    /** Some of the slots are not indexed yet. */
    BACKFILLING,
    /**
     * The query must first append an entry, the fence, to the group's log. The fence orders the
     * query after pipelined writes that hold reservations. It also records a time, so that
     * documents which the query sees as expired are expired for every later leader too.
     */
    FENCE,
    /** The catalog has changed. */
    STALE,
    /** The replica no longer has the query's state, or the rest of its result. */
    LOST,
    /** A slot has moved to another group while its documents were being read. */
    SLOT_LEFT,
    /**
     * A long evaluation was abandoned because other queries wait; the router retries in smaller
     * parts.
     */
    SPLIT
  }

  private static final byte[] NONE = {};

  public static StepReply of(Status status) {
    return new StepReply(status, false, NONE, 0, 0, NONE, NONE, false);
  }

  public static StepReply waiting(boolean copying) {
    return new StepReply(Status.WAITING, false, NONE, 0, 0, NONE, NONE, copying);
  }

  public StepReply withOutdated(boolean is) {
    return new StepReply(status, is, refused, stamp, length, piece, applied, copying);
  }
}
