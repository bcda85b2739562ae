package io.pontoon.ops.mirror.serve;

import org.jspecify.annotations.NullMarked;

/**
 * Decides how long the replay waits before it asks the store again. Requests cost money, so they
 * are frequent only around the time at which the next object is due. Times are in ms.
 */
@NullMarked
final class PollSchedule {
  private static final long PAUSE_MIN = 100;
  private static final long PAUSE_MAX = 1_000;
  private static final long RETRY_MAX = 5_000;

  private long cutTime;
  private long period;
  private long arrival;
  private long retry;

  /** Notes that the replay has found something new, and has reached the cut of this time. */
  void advanced(long now, long newCutTime) {
    if (cutTime != 0 && newCutTime > cutTime) {
      period = newCutTime - cutTime;
    }
    cutTime = newCutTime;
    arrival = now;
    retry = 0;
  }

  /** The pause after the store had nothing new. */
  long afterNothing(long now) {
    retry = 0;
    long due = arrival + period - now;
    return Math.clamp(due > 0 ? due * 3 / 4 : -due / 8, PAUSE_MIN, PAUSE_MAX);
  }

  /** The pause after the store has failed, which doubles with each further failure. */
  long afterFailure() {
    retry = Math.clamp(2 * retry, PAUSE_MIN, RETRY_MAX);
    return retry;
  }
}
