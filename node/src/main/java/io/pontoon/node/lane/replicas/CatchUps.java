package io.pontoon.node.lane.replicas;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.Replica;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the replicas of a lane that are far behind or new, and tracks the progress of each. Lag is
 * measured in time, because a count of entries means nothing without the write rate. Owned by the
 * lane's thread.
 */
@NullMarked
public final class CatchUps {
  /**
   * A replica is far behind if it needs this long to apply the entries that it knew to be
   * committed.
   */
  private static final long BEHIND_NANOS = 2_000_000_000;

  /** A replica has caught up once it applies the committed entries within this time. */
  private static final long CAUGHT_UP_NANOS = 500_000_000;

  /**
   * For a replica that catches up from a snapshot, the fraction of its reported progress that
   * represents applying the log after the snapshot.
   */
  private static final double LOG_SHARE = 0.1;

  /**
   * The replicas of a lane that have not caught up.
   *
   * @param voters how many of them are voters
   * @param joining how many of them are new
   * @param remaining the sum of their remaining fractions of progress
   */
  public record Summary(int voters, int joining, double remaining) {
    static final Summary NONE = new Summary(0, 0, 0);

    Summary plus(Summary other) {
      return new Summary(
          voters + other.voters, joining + other.joining, remaining + other.remaining);
    }
  }

  /** The progress of one replica towards its leader's commit index. */
  private static final class Pursuit {
    long from;
    long target;
    long since;
    boolean behind;

    /** The fraction of the progress that snapshots have contributed. */
    double base;
  }

  private final LaneReplicas replicas;
  private final IntToDoubleFunction snapshots;
  private TreeMap<Integer, Pursuit> pursuits = new TreeMap<>();

  /**
   * {@code snapshots} returns the completed fraction of a group's incoming snapshot, or -1 if there
   * is none.
   */
  public CatchUps(LaneReplicas replicas, IntToDoubleFunction snapshots) {
    this.replicas = replicas;
    this.snapshots = snapshots;
  }

  public Summary look(long now) {
    TreeMap<Integer, Pursuit> next = new TreeMap<>();
    Summary summary = Summary.NONE;
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      GroupInfo.ReplicaInfo info = replica.info().replica(replica.replica());
      boolean joining = info != null && info.role() == GroupInfo.Role.JOINING;
      double snapshot = snapshots.applyAsDouble(replica.group());
      boolean lags = replica.leaderNode() != 0 && replica.appliedIndex() < replica.leaderCommit();
      if (replica.leads()
          || info == null
          || info.role() == GroupInfo.Role.LEAVING
          || !(joining || lags || snapshot >= 0)) {
        continue;
      }
      Pursuit pursuit = follow(replica, snapshot, now);
      next.put(replica.group(), pursuit);
      if (joining || pursuit.behind) {
        summary =
            summary.plus(new Summary(joining ? 0 : 1, joining ? 1 : 0, 1 - done(replica, pursuit)));
      }
    }
    pursuits = next;
    return summary;
  }

  private Pursuit follow(Replica replica, double snapshot, long now) {
    Pursuit pursuit = pursuits.get(replica.group());
    if (pursuit == null) {
      pursuit = new Pursuit();
      pursuit.from = replica.appliedIndex();
      pursuit.since = now;
    }
    if (snapshot >= 0) {
      pursuit.behind = true;
      pursuit.base = snapshot * (1 - LOG_SHARE);
      pursuit.from = replica.appliedIndex();
    } else if (replica.appliedIndex() >= pursuit.target) {
      pursuit.behind &= now - pursuit.since > CAUGHT_UP_NANOS;
      pursuit.target = replica.leaderCommit();
      pursuit.since = now;
    } else {
      pursuit.behind |= now - pursuit.since > BEHIND_NANOS;
    }
    return pursuit;
  }

  private static double done(Replica replica, Pursuit pursuit) {
    long entries = replica.leaderCommit() - pursuit.from;
    double log =
        entries <= 0 ? 0 : Math.min(1, (double) (replica.appliedIndex() - pursuit.from) / entries);
    return pursuit.base + (1 - pursuit.base) * log;
  }
}
