package io.pontoon.tests.sim.base;

import org.jspecify.annotations.NullMarked;

/**
 * Limits the number of commands in a long simulation by pausing its clients. In a simulation
 * without outages, clients would otherwise send ten times the usual number of commands. A few such
 * simulations would then take most of the total run time. All clients pause and resume together,
 * because slower clients would cause fewer races.
 */
@NullMarked
public final class Bursts {
  private static final long SECOND = 1_000_000_000;

  /**
   * A simulation of up to this duration is never throttled. That includes those that test mutation
   * variants.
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
