package io.pontoon.node.controller;

/**
 * How many slots may set out now: so many in a second, and some at a time, as each time costs a
 * map. One thread's.
 */
final class MoveRateLimiter {
  /** So many set out together, if there are so many. */
  static final int TOGETHER = 4;

  /** What was not used may be made up for, but only what so many seconds would have allowed. */
  private static final double SAVED_SECONDS = 0.1;

  /** A wave may start the moves of so many seconds at once. */
  private static final double WAVE_SECONDS = 1;

  private static final double NANOS = 1e9;

  private int perSecond;
  private double savedMax;
  private double saved;
  private long at;
  private boolean begun;
  private int together;

  MoveRateLimiter(int perSecond) {
    rate(perSecond, false);
  }

  void rate(int perSecond, boolean inWaves) {
    this.perSecond = perSecond;
    this.savedMax = Math.max(TOGETHER, perSecond * (inWaves ? WAVE_SECONDS : SAVED_SECONDS));
    this.together = inWaves ? (int) savedMax : TOGETHER;
  }

  /** Time has passed. */
  void tick(long now) {
    saved = begun ? Math.min(savedMax, saved + (now - at) / NANOS * perSecond) : savedMax;
    begun = true;
    at = now;
  }

  /** How many of so many may set out; they count as those that have. */
  int acquire(int waiting) {
    if (saved < Math.min(together, waiting)) {
      return 0;
    }
    int going = (int) Math.min(saved, waiting);
    saved -= going;
    return going;
  }
}
