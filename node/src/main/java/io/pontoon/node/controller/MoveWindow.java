package io.pontoon.node.controller;

import io.pontoon.node.placement.PlacementLimits;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the concurrent slot moves. Moves beyond what the cluster completes in a short time only
 * queue: clients wait for their frozen slots, and their pieces are sent again. Used on the
 * controller's thread.
 */
@NullMarked
final class MoveWindow {
  private static final long PERIOD_NANOS = 1_000_000_000;

  /**
   * The target duration of a slot move. As many moves may run concurrently as the cluster completes
   * in this time.
   */
  private static final long MOVE_NANOS = 125_000_000;

  /** The factor by which more concurrent moves are allowed while no clients are active. */
  private static final int IDLE_FACTOR = 3;

  private static final int PER_NODE_MIN = 4;

  /**
   * The lowest limit on concurrent moves. With fewer, the moves would not share their messages and
   * syncs.
   */
  private static final int SIZE_MIN = 64;

  /**
   * The factor by which the minimum number of concurrent moves is raised during an overload. The
   * overload lasts until the slots have moved, and larger waves of moves need fewer pauses.
   */
  private static final int OVERLOAD_FACTOR = 2;

  private boolean isOverloaded;
  private long periodStart;
  private int arrivals;
  private long waveNanos;
  private int measured;
  private int size = PlacementLimits.UNLIMITED;

  void arrived() {
    arrivals++;
  }

  /** Sets whether a node or a lane is overloaded. */
  void overloaded(boolean now) {
    isOverloaded = now;
  }

  /**
   * Records the duration of a wave, so that the pauses between waves do not lower the measured
   * rate.
   */
  void waveTook(long nanos) {
    waveNanos += nanos;
  }

  /**
   * Recomputes the limit on concurrent moves. {@code moving} is the number of moves in progress.
   */
  void tick(long now, int activeNodes, int moving, boolean hasClients) {
    if (now - periodStart >= PERIOD_NANOS) {
      // If no move has finished, allow for the stuck moves, so that they do not block all others.
      measured =
          arrivals == 0
              ? (hasClients ? 2 * moving : moving)
              : (int) (arrivals * MOVE_NANOS / (waveNanos > 0 ? waveNanos : now - periodStart));
      waveNanos = 0;
      periodStart = now;
      arrivals = 0;
    }
    int least =
        Math.max(SIZE_MIN, PER_NODE_MIN * activeNodes) * (isOverloaded ? OVERLOAD_FACTOR : 1);
    size = Math.max(least, hasClients ? measured : IDLE_FACTOR * measured);
  }

  /** The maximum number of concurrent slot moves in the cluster. */
  int size() {
    return size;
  }
}
