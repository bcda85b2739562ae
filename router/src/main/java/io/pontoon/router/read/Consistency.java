package io.pontoon.router.read;

import io.pontoon.common.config.choice.ReadLevel;
import io.pontoon.common.protocol.ReadTerms;

/**
 * Consistency level of a connection's or a command's reads, with its bound on staleness.
 *
 * @param maxLagMillis highest age of what an ANY read returns, counted when the command arrives;
 *     {@link #NO_BOUND} for any age, and at all other levels
 */
public record Consistency(Level level, int maxLagMillis) {
  public static final int NO_BOUND = ReadTerms.NO_BOUND;

  /** Highest MAXLAG: a day. */
  public static final int MAX_LAG_MOST = 86_400_000;

  private static final Consistency[] UNBOUNDED = unbounded();

  public static final Consistency STRONG = of(Level.STRONG);

  public Consistency {
    assert maxLagMillis == NO_BOUND || level == Level.ANY && maxLagMillis >= 0;
  }

  /** Returns a shared instance: allocates nothing. */
  public static Consistency of(Level level) {
    return UNBOUNDED[level.ordinal()];
  }

  /** By the setting {@code router.consistency}. */
  public static Consistency of(ReadLevel setting) {
    return of(Level.valueOf(setting.name()));
  }

  private static Consistency[] unbounded() {
    Level[] levels = Level.values();
    Consistency[] all = new Consistency[levels.length];
    for (Level level : levels) {
      all[level.ordinal()] = new Consistency(level, NO_BOUND);
    }
    return all;
  }

  /** Returns this level, or STRONG if a lagging replica may serve this level. */
  public Consistency atLeastCurrent() {
    return level == Level.SESSION || level == Level.ANY ? STRONG : this;
  }

  public boolean isBounded() {
    return maxLagMillis != NO_BOUND;
  }

  /** As in commands: {@code STRONG}, {@code ANY MAXLAG 100}. */
  @Override
  public String toString() {
    return isBounded() ? level + " MAXLAG " + maxLagMillis : level.toString();
  }
}
