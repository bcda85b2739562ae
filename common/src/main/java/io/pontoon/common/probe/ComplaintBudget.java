package io.pontoon.common.probe;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Limits how often one process can make leaders move. Each failure of a link to a leader is a
 * strike. After a few strikes, the next failure must last for a time that doubles with each of
 * them. Calm periods remove strikes. Pure.
 */
@NullMarked
final class ComplaintBudget {
  static final int FREE_STRIKES = 3;
  static final long WAIT_NANOS = 30_000_000_000L;
  static final long CALM_NANOS = 20_000_000_000L;
  private static final int DOUBLINGS_MAX = 4;

  /** The nodes whose links have failed with a strike, and have not recovered. */
  private final Set<Integer> failing = new TreeSet<>();

  private int strikes;
  private long struckAt;
  private long calm;

  void strike(int node, long now) {
    failing.add(node);
    strikes = Math.min(strikes + 1, FREE_STRIKES + 1 + DOUBLINGS_MAX);
    struckAt = now;
  }

  void recovered(int node) {
    failing.remove(node);
  }

  void elapse(long nanos) {
    calm += strikes > 0 && failing.isEmpty() ? nanos : 0;
    if (calm >= CALM_NANOS) {
      calm = 0;
      strikes--;
    }
  }

  boolean isMuted(long now) {
    return strikes > FREE_STRIKES && now - struckAt < WAIT_NANOS << (strikes - FREE_STRIKES - 1);
  }
}
