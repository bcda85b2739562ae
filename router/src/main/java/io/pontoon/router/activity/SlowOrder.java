package io.pontoon.router.activity;

import io.pontoon.router.status.SlowLog;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/**
 * Orders slow log entries: those of the last minute come first, slowest first, then older ones by
 * age. A list of only the newest entries would often span less than a second, and miss a stall that
 * recurs.
 *
 * @param now Unix seconds
 */
@NullMarked
record SlowOrder(long now) implements Comparator<SlowLog.Numbered> {
  private static final int RECENT_SECONDS = 60;

  @Override
  public int compare(SlowLog.Numbered one, SlowLog.Numbered other) {
    int byAge = Long.compare(age(one), age(other));
    return byAge != 0 ? byAge : Long.compare(other.entry().micros(), one.entry().micros());
  }

  private long age(SlowLog.Numbered numbered) {
    return Math.max(RECENT_SECONDS, now - numbered.entry().second());
  }
}
