package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Starts slot moves in waves, with a pause after each wave. A client connection that many callers
 * share stalls whenever it uses a frozen slot. Freezing many slots together stalls that connection
 * no longer than freezing one slot. Used on the controller's thread; times are monotonic
 * nanoseconds.
 */
@NullMarked
final class MoveWaves {
  /** A pause is this many times as long as the wave before it. */
  private static final int PAUSE_FACTOR = 4;

  /**
   * The longest pause after a wave. A long wave needs no longer pause: it spends most of its time
   * copying large slots, which stay available to clients during the copy.
   */
  private static final long PAUSE_MAX_NANOS = 600_000_000;

  /** After this time the next wave starts anyway, because a move may be stuck or lost. */
  private static final long WAVE_MAX_NANOS = 1_000_000_000;

  /**
   * The number of slots from which clients are likely to notice a wave of moves. A wave with fewer
   * slots is followed by a shorter pause.
   */
  private static final int NOTICED_SLOTS = 64;

  private List<MapChange.Depart> moving = List.of();
  private long startedAt;
  private long endedAt;
  private long pause;

  boolean isDue(long now) {
    return moving.isEmpty() && (pause == 0 || now - endedAt >= pause);
  }

  void started(List<MapChange.Depart> departs, long now) {
    moving = departs;
    startedAt = now;
  }

  /** Returns whether the current wave has just ended. */
  boolean follow(ClusterMap map, long now) {
    if (moving.isEmpty()) {
      return false;
    }
    long nanos = now - startedAt;
    boolean isOverdue = nanos >= WAVE_MAX_NANOS;
    if (!isOverdue
        && moving.stream().anyMatch(each -> map.slots().of(each.slot()) == each.from())) {
      return false;
    }

    long full = Math.min(PAUSE_MAX_NANOS, PAUSE_FACTOR * nanos);
    pause = isOverdue ? 0 : full * Math.min(moving.size(), NOTICED_SLOTS) / NOTICED_SLOTS;
    endedAt = now;
    moving = List.of();
    return true;
  }

  /** How long the last wave took. */
  long lastNanos() {
    return endedAt - startedAt;
  }
}
