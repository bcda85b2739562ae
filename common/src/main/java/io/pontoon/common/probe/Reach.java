package io.pontoon.common.probe;

import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/**
 * How well the routers and the other replicas of a group could use one of its members as their
 * leader.
 *
 * @param lacksMajority whether it has usable links to too few voters
 * @param routersCut the routers that cannot use it
 * @param firstRouterCut the lowest ID among those. It breaks ties, so that all groups leave out the
 *     same routers if no node can serve them all
 * @param mutedCut the muted reporters that cannot use it. They move no leader, but no leader is
 *     moved out of their reach for the sake of balance
 * @param peersCut the voters that cannot use it
 * @param unstable the routers and voters whose links to it fail repeatedly
 * @param majorityMicros the round trip to a majority; {@link #UNKNOWN} if it is not measured
 * @param delayMicros that round trip, plus how much farther the node is from some router than that
 *     router's typical node; it can be negative
 */
@NullMarked
public record Reach(
    boolean lacksMajority,
    int routersCut,
    long firstRouterCut,
    int mutedCut,
    int peersCut,
    int unstable,
    long majorityMicros,
    long delayMicros) {
  static final long UNKNOWN = -1;
  static final long SLOW_MICROS = LinkHistory.SLOW_NANOS / 1_000;

  /** The reach of a node without known faults. */
  public static final Reach GOOD = new Reach(false, 0, 0, 0, 0, 0, UNKNOWN, 0);

  private static final Comparator<Reach> BY_SERVICE =
      Comparator.comparing(Reach::lacksMajority)
          .thenComparingInt(Reach::routersCut)
          .thenComparingLong(Reach::firstRouterCut);

  private static final Comparator<Reach> BY_RISK =
      Comparator.comparingInt(Reach::peersCut).thenComparingInt(Reach::unstable);

  public Reach withoutDelay() {
    return new Reach(
        lacksMajority, routersCut, firstRouterCut, mutedCut, peersCut, unstable, majorityMicros, 0);
  }

  /** Whether another node could have a better reach. */
  public boolean isTroubled() {
    return lacksMajority
        || routersCut + peersCut + unstable > 0
        || (majorityMicros != UNKNOWN && delayMicros >= SLOW_MICROS);
  }

  /** Whether some clients would be served with the other node as leader, but not with this one. */
  public boolean servesFewerThan(Reach other) {
    return BY_SERVICE.compare(this, other) > 0;
  }

  /** Whether this node's links fail more often than the other's, or else are much slower. */
  public boolean isWeakerThan(Reach other) {
    return isWeakerThan(other, 1);
  }

  /** Whether this node is weaker than the other only because its links are slower. */
  public boolean isOnlySlowerThan(Reach other) {
    return BY_SERVICE.compare(this, other) == 0
        && BY_RISK.compare(this, other) == 0
        && isSlowerThan(other, 1);
  }

  /** Whether leadership may move here without need. The threshold is lower than for leaving. */
  public boolean isAsGoodAs(Reach leader) {
    return !servesFewerThan(leader) && mutedCut <= leader.mutedCut && !isWeakerThan(leader, 2);
  }

  private boolean isWeakerThan(Reach other, int strictness) {
    int risk = BY_RISK.compare(this, other);
    return BY_SERVICE.compare(this, other) == 0
        && (risk > 0 || (risk == 0 && isSlowerThan(other, strictness)));
  }

  /**
   * The margin grows with the distance between the replicas. So a router that is merely closer to
   * another zone does not override the placement of leaders.
   */
  private boolean isSlowerThan(Reach other, int strictness) {
    return majorityMicros != UNKNOWN
        && other.majorityMicros != UNKNOWN
        && delayMicros >= SLOW_MICROS / strictness
        && delayMicros - other.delayMicros >= SLOW_MICROS / strictness + other.majorityMicros;
  }

  /** The worst trouble, for the log. */
  public String describe() {
    if (lacksMajority) {
      return "its links to most replicas are broken or drop large packets";
    } else if (routersCut > 0) {
      return routersCut + (routersCut == 1 ? " router" : " routers") + " cannot use it";
    } else if (peersCut > 0) {
      return peersCut + (peersCut == 1 ? " replica" : " replicas") + " cannot use it";
    }
    return unstable > 0
        ? "its links fail repeatedly"
        : "its links add " + delayMicros / 1_000 + " ms to a write";
  }
}
