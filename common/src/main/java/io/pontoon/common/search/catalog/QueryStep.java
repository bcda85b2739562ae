package io.pontoon.common.search.catalog;

import org.jspecify.annotations.NullMarked;

/**
 * A router's request that a replica do one bounded slice of work on a query. It is repeated until
 * the whole result has been returned.
 *
 * <p>The first argument of {@code search_step} is this record. The first step also has the slots as
 * a bit set, the {@link IndexEntry}, bytes that belong to the kind of query, and the query's words,
 * so any replica can start on it.
 *
 * @param query random; names the work in progress at the replica
 * @param offset how many bytes of the result the router has
 * @param epoch of the map that gave the slots to the group
 * @param revision of the catalog in which the router found the index
 * @param confirmed whether the router has read that revision since the query began
 * @param fenced whether the query has appended a fence to the group's log, see {@link
 *     StepReply.Status#FENCE}
 * @param partial whether slots need not wait for their backfill
 * @param split whether its slots are a part of a {@link StepReply.Status#SPLIT}, and are not split
 *     again
 * @param transaction the number of the transaction that runs the query and holds all keys, or
 *     {@link #NO_TRANSACTION}
 * @param joint whether {@link QueryGroups} are sent instead of the slots
 */
@NullMarked
public record QueryStep(
    long query,
    QueryKind kind,
    int offset,
    long epoch,
    long revision,
    boolean confirmed,
    boolean fenced,
    boolean partial,
    boolean split,
    long transaction,
    boolean joint) {
  public static final long NO_TRANSACTION = -1;

  // Positions among the arguments.
  public static final int SLOTS = 1;
  public static final int INDEX = 2;
  public static final int EXTRA = 3;
  public static final int WORDS = 4;

  public boolean isInTransaction() {
    return transaction != NO_TRANSACTION;
  }
}
