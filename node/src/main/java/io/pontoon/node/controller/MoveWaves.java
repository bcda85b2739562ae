package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Starts slot moves in waves, with a pause after each wave. A client connection that many callers
 * share stalls whenever it uses a frozen slot. Freezing many slots together stalls that connection
 * no longer than freezing one slot. A pause is only as long as the clients' load requires, because
 * a few commands rarely meet a frozen slot. Used on the controller's thread; times are monotonic
 * nanoseconds.
 */
@NullMarked
final class MoveWaves {
  /** A wave and its pause last this many times as long as the wave may stall a connection. */
  private static final int CYCLE_PER_STALL = 5;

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
  private double commandsPerSecond;

  boolean isDue(long now) {
    return moving.isEmpty() && (pause == 0 || now - endedAt >= pause);
  }

  /** {@code commandsPerSecond} is the rate at which clients use the departing slots. */
  void started(List<MapChange.Depart> departs, double commandsPerSecond, long now) {
    moving = departs;
    this.commandsPerSecond = commandsPerSecond;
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

    long full = Math.clamp(CYCLE_PER_STALL * stallNanos(nanos) - nanos, 0, PAUSE_MAX_NANOS);
    pause = isOverdue ? 0 : full * Math.min(moving.size(), NOTICED_SLOTS) / NOTICED_SLOTS;
    endedAt = now;
    moving = List.of();
    return true;
  }

  /**
   * The expected stall of a connection that carries all commands. They arrive at random times, and
   * the first one for a frozen slot waits until the wave ends. Slots count as frozen for the whole
   * wave, as small ones nearly are.
   */
  private long stallNanos(long waveNanos) {
    double hits = commandsPerSecond * waveNanos / 1e9;
    return hits == 0 ? 0 : (long) (waveNanos * (1 + StrictMath.expm1(-hits) / hits));
  }

  /** How long the last wave took. */
  long lastNanos() {
    return endedAt - startedAt;
  }
}
