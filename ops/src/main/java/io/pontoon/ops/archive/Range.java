package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Log objects that follow one another without a gap or a missing one, and the bases among them.
 * Every cut from the first base on can be restored. Its times never decrease.
 *
 * @param logs at least one
 * @param bases the oldest first
 */
@NullMarked
public record Range(List<LogName> logs, List<Base> bases) {
  /** The time of the range's last restorable point. */
  public long end() {
    long logged = logs.getLast().time();
    return bases.isEmpty() ? logged : Math.max(logged, bases.getLast().name().time());
  }

  /** Whether the log objects around a time are further apart than in normal operation. */
  public boolean leapsOver(long time) {
    for (int i = 1; i < logs.size(); i++) {
      Pause between = new Pause(logs.get(i - 1).time(), logs.get(i).time());
      if (between.contains(time)) {
        return between.to() - between.from() > Pause.LONGEST_IDLE_MILLIS;
      }
    }
    return false;
  }

  /**
   * The log objects from a base's anchor on. The anchor is the last log object stored before the
   * base was taken.
   */
  public List<LogName> logsFrom(Base base) {
    return logs.subList((int) (base.name().sequence() - logs.getFirst().sequence()), logs.size());
  }

  /**
   * The bases from which the state before a flush can be replayed, the newest first.
   *
   * <p>A base that has none of the flush's groups may have been taken after those groups were
   * removed. Such a base is accepted only if it is not newer than {@code listedIn}. The flush's own
   * time is not used for this test, because it comes from a leader's clock.
   *
   * @param listedIn the log object that lists the flush
   */
  public List<Base> basesFor(Flush flush, LogName listedIn) {
    Cut cut = flush.cut();
    return bases.reversed().stream()
        .filter(base -> base.name().sequence() < listedIn.sequence() && base.precedes(cut))
        .filter(base ->
            base.name().time() <= listedIn.time()
                || !Collections.disjoint(base.cut().indexes().keySet(), cut.indexes().keySet()))
        .toList();
  }

  /** The log objects that are absent between this range and the next; empty if there are none. */
  public String missingBefore(Range next) {
    long first = logs.getLast().sequence() + 1;
    long last = next.logs.getFirst().sequence() - 1;
    if (first > last) {
      return "";
    }
    return first == last
        ? String.format(Locale.ROOT, "the object log/%012d-* is missing", first)
        : String.format(
            Locale.ROOT, "the objects log/%012d-* to log/%012d-* are missing", first, last);
  }
}
