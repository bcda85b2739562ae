package io.pontoon.common.series;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How a sample with an existing timestamp is handled. The ordinals are stored. */
@NullMarked
public enum DuplicatePolicy {
  /** Only in dumps of Redis before 8.0. It acts as {@link #BLOCK}. */
  NONE,
  BLOCK,
  LAST,
  FIRST,
  MIN,
  MAX,
  SUM;

  private static final List<DuplicatePolicy> ALL = List.of(values());

  /** The number in Redis's dumps. */
  public int code() {
    return ALL.indexOf(this);
  }

  public static DuplicatePolicy ofCode(long code) {
    SeriesDump.require(code >= 0 && code < ALL.size());
    return ALL.get((int) code);
  }

  /** Parses the option with this keyword. */
  public static DuplicatePolicy parse(
      SeriesArguments words, String keyword, DuplicatePolicy absent) {
    int at = words.find(keyword);
    if (at < 0) {
      return absent;
    } else if (at + 1 == words.count()) {
      throw SeriesException.of("Couldn't parse DUPLICATE_POLICY");
    }
    for (DuplicatePolicy policy : ALL) {
      if (policy != NONE && words.is(at + 1, policy.name())) {
        return policy;
      }
    }
    throw SeriesException.of("Unknown DUPLICATE_POLICY");
  }

  /** The value to keep. */
  public double resolve(double old, double given) {
    boolean isOneNaN = Double.isNaN(old) != Double.isNaN(given);
    if (this == NONE || this == BLOCK || (isOneNaN && this != FIRST && this != LAST)) {
      throw SeriesException.of(
          "Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or"
              + " either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");
    } else if (isOneNaN) {
      return Double.isNaN(given) ? old : given;
    }
    return switch (this) {
      case FIRST -> old;
      case MIN -> Math.min(old, given);
      case MAX -> Math.max(old, given);
      case SUM -> old + given;
      case NONE, BLOCK, LAST -> given;
    };
  }
}
