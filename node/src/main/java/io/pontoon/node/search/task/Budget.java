package io.pontoon.node.search.task;

import org.jspecify.annotations.NullMarked;

/** The work that one slice may still do. A unit is about 10 ns; no clock is read. */
@NullMarked
public final class Budget {
  /** The budget of one slice, about half a millisecond. */
  public static final long SLICE = 50_000;

  private long left;

  public Budget(long units) {
    left = units;
  }

  public void spend(long units) {
    left -= units;
  }

  public boolean isSpent() {
    return left <= 0;
  }

  /** The remaining work; negative if the last piece of work exceeded the budget. */
  public long left() {
    return left;
  }
}
