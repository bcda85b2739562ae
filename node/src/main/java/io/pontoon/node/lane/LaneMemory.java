package io.pontoon.node.lane;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.replica.Eviction;

/**
 * What a lane does while the node holds more data than it may: the replicas that lead evict their
 * part of it, or writes that need memory are refused. The followers' part is their leaders' affair,
 * whose nodes hold the same data and so come to their bound together with this one.
 */
final class LaneMemory {
  /** The part of the bound that copies for snapshots may take above it. */
  private static final double HELD_MAX = 1 / 4.0;

  private final MemoryLimit limit;
  private final LaneReplicas replicas;
  private final LaneSnapshots snapshots;
  private int clusterVersion;

  /** The map that the bound was last taken from; null as long as nothing is set. */
  private ClusterMap followed;

  private Eviction eviction = Eviction.NONE;
  private boolean full;

  /** Whether copies for snapshots take too much, which no eviction frees. */
  private boolean hopeless;

  LaneMemory(MemoryLimit limit, LaneReplicas replicas, LaneSnapshots snapshots) {
    this.limit = limit;
    this.replicas = replicas;
    this.snapshots = snapshots;
  }

  void mapChanged(ClusterMap map) {
    clusterVersion = map.version();
    boolean same =
        followed == null
            ? map.settings().revision() == 0
            : map.settings().equals(followed.settings()) && map.hasSamePlaces(followed);
    if (!same) {
      followed = map;
      limit.configure(map);
      tick(); // the very next write is under the new bound
    }
  }

  void tick() {
    limit.uses(replicas.usedBytes(), snapshots.heldBytes(), this);
    boolean evicts = limit.policy().evicts() && clusterVersion >= ClusterVersion.EVICTION;
    double excess = evicts ? limit.excess() : 0;
    eviction = excess > 0 ? limit.eviction(excess) : Eviction.NONE;
    // Reported below the bound too: another lane may be the first to see the node exceed it.
    limit.canEvict(evicts && limit.max() > 0 && canEvict(), this);
    full = evicts ? excess > 0 && !limit.canEvict() : limit.isOver(0);
    // While eviction is behind, as after a burst or a lowered bound, writes wait for it.
    hopeless = evicts && limit.isOver(HELD_MAX) && !eviction.isBehind();
  }

  private boolean canEvict() {
    for (int i = 0; i < replicas.size(); i++) {
      if (replicas.at(i).leads() && replicas.at(i).machine().canEvict(limit.policy())) {
        return true;
      }
    }
    return false;
  }

  /** What the replicas that lead shall evict. */
  Eviction eviction() {
    return eviction;
  }

  /** Whether the node is over its bound and evicting keys does not help. */
  boolean isFull() {
    // A replica may have come to lead since the tick.
    return hopeless || full && (eviction == Eviction.NONE || !canEvict());
  }
}
