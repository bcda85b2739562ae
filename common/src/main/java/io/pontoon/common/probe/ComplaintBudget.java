package io.pontoon.common.probe;

import org.jspecify.annotations.NullMarked;

/**
 * Limits how often one process can make leaders move. Each failure of a link to a leader is a
 * strike. After a few strikes, the next failure must last for a time that doubles with each of
 * them. Calm periods remove strikes. Pure.
 */
@NullMarked
final class ComplaintBudget {
  private static final int FREE_STRIKES = 3;
  private static final long WAIT_NANOS = 30_000_000_000L;
  private static final long CALM_NANOS = 20_000_000_000L;
  private static final int DOUBLINGS_MAX = 4;

  /** Links that fail this close together have one cause, and are one strike. */
  private static final long SAME_NANOS = 1_500_000_000L;

  private int strikes;
  private long struckAt;
  private boolean mayRefund;
  private long calm;

  void strike(long now) {
    if (!isRecent(now)) {
      strikes = Math.min(strikes + 1, FREE_STRIKES + 1 + DOUBLINGS_MAX);
      struckAt = now;
      mayRefund = true;
    }
  }

  /** Takes back a recent strike, because all links have failed, which moves no leader. */
  void refund(long now) {
    if (isRecent(now)) {
      strikes--;
      mayRefund = false;
    }
  }

  private boolean isRecent(long now) {
    return mayRefund && strikes > 0 && now - struckAt < SAME_NANOS;
  }

  /** Counts time in which the process could use all leaders. */
  void calmFor(long nanos) {
    calm += strikes > 0 ? nanos : 0;
    if (calm >= CALM_NANOS) {
      calm = 0;
      strikes--;
    }
  }

  boolean isMuted(long now) {
    return strikes > FREE_STRIKES && now - struckAt < WAIT_NANOS << (strikes - FREE_STRIKES - 1);
  }
}
