package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Sums over the groups that one node leads, which INFO uses instead of each replica's status.
 *
 * @param replicas the number of replicas on the node, in any role
 * @param signature the sum of {@link #signatureOf} over the groups that it leads
 * @param lastIndexes the sum of their last log indexes
 * @param lagMax the largest lag of a responsive follower, in entries
 * @param lags one for each node whose followers lack entries
 * @param counted the signature of the groups whose keys were counted under a lease
 * @param keys for each database, the number of those keys and how many of them expire; then for
 *     each, the number of hashes with expiring fields
 */
@NullMarked
public record GroupTotals(
    int replicas,
    int led,
    long signature,
    long dataBytes,
    long lastIndexes,
    long lagMax,
    List<Lag> lags,
    int checksumsEqual,
    int checksumsDiffer,
    long counted,
    List<Long> keys) {
  @WhenAbsent
  public static final GroupTotals NONE =
      new GroupTotals(0, 0, 0, 0, 0, 0, List.of(), 0, 0, 0, List.of());

  /**
   * How many log entries the followers on one node lack, and whether one of them is receiving a
   * snapshot.
   */
  public record Lag(int node, long entries, boolean snapshot) {
    public Lag and(Lag other) {
      return new Lag(node, entries + other.entries, snapshot || other.snapshot);
    }
  }

  public GroupTotals {
    lags = List.copyOf(lags);
    keys = List.copyOf(keys);
  }

  /**
   * A hash of a group's ID. Its sum over a set of groups identifies the set, and so reveals a
   * missing or duplicate group.
   */
  public static long signatureOf(int group) {
    long mixed = (group + 1L) * 0x9e3779b97f4a7c15L;
    return (mixed ^ (mixed >>> 29)) * 0xbf58476d1ce4e5b9L;
  }
}
