package io.pontoon.tests.sim.base;

import org.jspecify.annotations.NullMarked;

/**
 * Bounds the commands of a long world. Without outages its clients would send ten times as many as
 * in other worlds, and a few such worlds would take most of a run's time. All clients pause and
 * resume together, because slower clients would cause fewer races.
 */
@NullMarked
public final class Bursts {
  private static final long SECOND = 1_000_000_000;

  /**
   * The duration up to which a world is never slowed, such as those that test mutation variants.
   */
  private static final long UNBOUNDED_NANOS = 10 * SECOND;

  private static final long REPLIES_A_SECOND = 2_000;

  private long replies;

  /** Counts a reply that a client has received at this time. */
  public void replied(long now) {
    replies += now > UNBOUNDED_NANOS ? 1 : 0;
  }

  /** Returns for how many nanoseconds a client must pause before its next commands. */
  public long pause(long now) {
    long seconds = Math.ceilDiv(now - UNBOUNDED_NANOS, SECOND);
    return replies > 0 && replies > seconds * REPLIES_A_SECOND ? SECOND - now % SECOND : 0;
  }
}
