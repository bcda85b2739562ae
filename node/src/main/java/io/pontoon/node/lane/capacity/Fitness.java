package io.pontoon.node.lane.capacity;

import io.pontoon.common.probe.Reach;
import org.jspecify.annotations.NullMarked;

/**
 * How well a node can serve as a leader. Leadership only moves to a clearly fitter node, and the
 * threshold for moving back is higher, so equally unfit nodes do not exchange it.
 *
 * @param troubles a sum of the constants of this class
 * @param syncMinMillis the shortest of the node's last few WAL syncs; 0 if there were none recently
 * @param syncMaxMillis the longest of them
 * @param reach how well the links to the node work, for the group in question
 */
@NullMarked
public record Fitness(int troubles, int syncMinMillis, int syncMaxMillis, Reach reach) {
  /** A node without problems. Also used for nodes whose build does not report fitness. */
  public static final Fitness FIT = new Fitness(0, 0, 0);

  public static final int DISK_FULL = 1;
  static final int MEMORY_FULL = 2;

  /**
   * The node is close to its memory limit. It may keep leading, but is not handed the leadership of
   * a node that has reached its limit.
   */
  static final int MEMORY_TIGHT = 4;

  /** One of the node's voters lags far behind its leader. */
  static final int BEHIND = 8;

  /**
   * The node's JIT compilers or search indexes are still busy after its start, so it serves slowly.
   */
  public static final int COLD = 16;

  /** One of the node's voters is rebuilding search indexes, so queries would wait there. */
  public static final int INDEXING = 32;

  /** One of the node's learners is building search indexes. */
  public static final int INDEXING_LEARNER = 64;

  private static final int LAGS = BEHIND | INDEXING;

  private static final int REFUSES_WRITES = DISK_FULL | MEMORY_FULL;

  /**
   * A disk counts as very slow if every sync takes this long, and several times as long as on
   * another node.
   */
  private static final int SLOW_MILLIS = 40;

  private static final int SLOW_FACTOR = 4;

  /** The fitness of a node as a whole, without regard to its links. */
  public Fitness(int troubles, int syncMinMillis, int syncMaxMillis) {
    this(troubles, syncMinMillis, syncMaxMillis, Reach.GOOD);
  }

  Fitness with(Reach inGroup) {
    return new Fitness(troubles, syncMinMillis, syncMaxMillis, inGroup);
  }

  public boolean has(int anyOf) {
    return (troubles & anyOf) != 0;
  }

  public boolean refusesWrites() {
    return has(REFUSES_WRITES);
  }

  /** Whether this node has a problem, so that another node could be fitter. */
  public boolean isTroubled() {
    return has(REFUSES_WRITES | LAGS) || syncMinMillis >= SLOW_MILLIS || reach.isTroubled();
  }

  /**
   * Whether a leader with this fitness should hand its leadership to a node with the fitness {@code
   * other}.
   */
  public boolean yieldsTo(Fitness other) {
    if (other.refusesWrites()) {
      // If both are full, clients must still reach the leader to read and to delete.
      return (troubles & other.troubles & REFUSES_WRITES) == (other.troubles & REFUSES_WRITES)
          && reach.servesFewerThan(other.reach);
    }
    if (other.reach.lacksMajority() && !reach.lacksMajority()) {
      return false;
    }
    if (refusesWrites()) {
      return has(DISK_FULL) || !other.has(MEMORY_TIGHT) || reach.servesFewerThan(other.reach);
    }
    if (reach.servesFewerThan(other.reach) || other.reach.servesFewerThan(reach)) {
      return reach.servesFewerThan(other.reach);
    }
    return worksSlowerThan(other)
        || (reach.isWeakerThan(other.reach) && !other.has(LAGS) && !other.isSlowerThan(this, 2));
  }

  /** Whether the only reason to yield to the other node is that its links are faster. */
  public boolean hasOnlySlowerLinksThan(Fitness other) {
    return !refusesWrites() && !worksSlowerThan(other) && reach.isOnlySlowerThan(other.reach);
  }

  private boolean worksSlowerThan(Fitness other) {
    return !other.has(has(BEHIND) ? BEHIND : LAGS)
        && (has(LAGS) ? !other.isSlowerThan(this, 2) : isSlowerThan(other, 1));
  }

  /** Whether a node with this fitness may be handed leadership to balance the leaders. */
  public boolean mayTakeOverFrom(Fitness leader) {
    return !has(DISK_FULL | LAGS)
        && (!has(MEMORY_FULL) || leader.has(MEMORY_FULL))
        && !isSlowerThan(leader, 2)
        && reach.isAsGoodAs(leader.reach);
  }

  /**
   * Whether this node's disk is much slower than the other's. Both thresholds are divided by {@code
   * strictness}.
   */
  private boolean isSlowerThan(Fitness other, int strictness) {
    return syncMinMillis >= SLOW_MILLIS / strictness
        && syncMinMillis >= (long) other.syncMaxMillis * SLOW_FACTOR / strictness;
  }

  /** The worst trouble, for the log. */
  public String describe() {
    if (refusesWrites()) {
      return has(DISK_FULL) ? "its disk is full" : "its memory is full";
    }
    if (reach.isTroubled() && !has(LAGS) && syncMinMillis < SLOW_MILLIS) {
      return reach.describe();
    }
    if (has(INDEXING)) {
      return "it is rebuilding its search indexes";
    }
    return has(BEHIND)
        ? "it is far behind in other groups"
        : "its disk takes " + syncMinMillis + " ms to sync";
  }
}
