package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How much history pruning keeps. A base expires only if two conditions hold: the clock says that
 * the base is older than the retention period, and the log after the base spans that period. A long
 * interval between log objects may be a clock jump, so it does not count towards the span.
 *
 * @param millis the period that stays restorable
 * @param now the time by the caller's clock
 * @param measuredMillis the time for which no log object has been stored, by a monotonic clock
 */
@NullMarked
public record Retention(long millis, long now, long measuredMillis) {
  /** Keeps only the newest base and what follows it. */
  public static final Retention NONE = new Retention(0, Long.MAX_VALUE, 0);

  long keptFrom() {
    return now - millis;
  }

  /** The bases that are older than the retention period. {@code bases} must be in log order. */
  List<BaseName> expired(Timeline timeline, List<BaseName> bases) throws StoreException {
    List<BaseName> old = bases.stream().filter(base -> base.time() <= keptFrom()).toList();
    if (old.isEmpty() || millis == 0) {
      return old;
    }
    Map<Long, Long> elapsedAt = new HashMap<>();
    old.forEach(base -> elapsedAt.put(base.sequence(), Long.MAX_VALUE));
    long elapsed = 0;
    long time = old.getFirst().time();
    List<String> page = timeline.firstNames("log/", LogName.prefix(old.getFirst().sequence()));
    for (; !page.isEmpty(); page = timeline.firstNames("log/", page.getLast())) {
      for (String text : page) {
        LogName name = LogName.parse(text);
        if (name != null) {
          elapsed += counted(name.time() - time);
          time = name.time();
          elapsedAt.replace(name.sequence(), elapsed);
        }
      }
    }
    long total = elapsed + Math.max(counted(now - time), measuredMillis);
    return old.stream()
        .filter(base -> total - elapsedAt.getOrDefault(base.sequence(), total) >= millis)
        .toList();
  }

  private static long counted(long millis) {
    return millis > 0 && millis <= Pause.LONGEST_IDLE_MILLIS ? millis : 0;
  }
}
