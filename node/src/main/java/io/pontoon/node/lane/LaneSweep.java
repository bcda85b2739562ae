package io.pontoon.node.lane;

import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.tier.NodeTier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background sweep of a lane's replicas, in short steps between cycles. It moves idle
 * values to files while the node is short of memory, and collects the files' garbage. Each replica
 * gets steps in proportion to what it can give, so that the node's sample of idleness is unbiased.
 * Owned by the lane.
 */
@NullMarked
final class LaneSweep {
  /** The pause between steps, after which the sweep has about a quarter of the lane's time. */
  private static final long RELAXED_GAP_NANOS = 750_000;

  /** Any pause makes the event loop poll its sockets first. */
  private static final long URGENT_GAP_NANOS = 20_000;

  /** Its multiples spread evenly over the range of a long. */
  private static final long GOLDEN_STEP = 0x9e3779b97f4a7c15L;

  private final Lane lane;
  private final LaneReplicas replicas;
  private final LaneCompaction compaction;
  private final NodeTier tier;
  private final Runnable step;
  private boolean isScheduled;
  private long choice;

  LaneSweep(Lane lane, LaneCompaction compaction, NodeTier tier) {
    this.lane = lane;
    this.replicas = lane.replicas();
    this.compaction = compaction;
    this.tier = tier;
    this.step = () -> lane.guarded(this::step);
  }

  boolean holdsWriters() {
    return tier.holdsWriters();
  }

  void tick() {
    if (!isScheduled && isDue()) {
      schedule();
    }
  }

  /** The background sweep never waits for the disk; it pauses until the next tick instead. */
  private boolean isDue() {
    return tier.files().hasSpace()
        && !tier.files().isBehind()
        && (tier.isShort() || tier.usage().collectableBytes() > 0);
  }

  private void schedule() {
    isScheduled = true;
    lane.loop().schedule(step, tier.isUrgent() ? URGENT_GAP_NANOS : RELAXED_GAP_NANOS);
  }

  private void step() {
    isScheduled = false;
    Replica replica = isDue() ? choose() : null;
    Tiering tiering = replica == null ? null : replica.machine().tiering();
    if (replica != null && tiering != null) {
      tiering.sweep(Math.max(lane.wallMillis(), replica.machine().stamp()));
      replicas.recount(replica);
      compaction.review();
      schedule();
    }
  }

  private @Nullable Replica choose() {
    boolean isShort = tier.isShort();
    long total = 0;
    for (int i = 0; i < replicas.size(); i++) {
      total += weight(replicas.at(i), isShort);
    }
    choice += GOLDEN_STEP;
    long left = Math.unsignedMultiplyHigh(choice, total);
    for (int i = 0; i < replicas.size(); i++) {
      left -= weight(replicas.at(i), isShort);
      if (left < 0) {
        return replicas.at(i);
      }
    }
    return null;
  }

  private static long weight(Replica replica, boolean isShort) {
    Tiering tiering = replica.isClosed() ? null : replica.machine().tiering();
    TierUsage usage = tiering == null ? TierUsage.NONE : tiering.usage();
    return usage.collectableBytes() + (isShort ? usage.movableBytes() : 0);
  }
}
