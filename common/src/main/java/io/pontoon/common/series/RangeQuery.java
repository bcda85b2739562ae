package io.pontoon.common.series;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The range and the options that TS.RANGE, TS.MRANGE and their reverse forms share. */
@NullMarked
public final class RangeQuery {
  private static final int AGGREGATIONS_MAX = 16;
  private static final int TIMES_MAX = 128;

  public final long from;
  public final long to;

  /** The most rows to return. */
  public final long count;

  /** The aggregations; empty for raw samples. */
  public final List<Aggregation> aggregations;

  public final Buckets buckets;
  public final boolean reportsEmpty;

  /** The offset from a bucket's start to its reported timestamp. */
  private final long dateOffset;

  private final boolean filtersValues;
  private final double min;
  private final double max;

  /** The sorted timestamps of FILTER_BY_TS; empty without that option. */
  private final long[] times;

  public RangeQuery(SeriesArguments words) {
    int first = words.keys();
    from = words.is(first, "-") ? 0 : words.time(first, "wrong fromTimestamp");
    to = words.is(first + 1, "+") ? Long.MAX_VALUE : words.time(first + 1, "wrong toTimestamp");
    count = count(words);
    int at = words.find("AGGREGATION");
    aggregations = at < 0 ? List.of() : aggregations(words, at);
    long duration = at < 0 ? 1 : words.number(at + 2);
    reportsEmpty = at >= 0 && placed(words, "EMPTY", at, 5) >= 0;
    dateOffset = at < 0 ? 0 : dateOffset(words, at, duration);
    buckets = new Buckets(duration, alignment(words, from, to));
    int values = words.find("FILTER_BY_VALUE");
    filtersValues = values >= 0;
    if (filtersValues && values + 2 >= words.count()) {
      throw SeriesException.of("FILTER_BY_VALUE one or more arguments are missing");
    }
    min = filtersValues ? words.decimal(values + 1, "Couldn't parse MIN") : 0;
    max = filtersValues ? words.decimal(values + 2, "Couldn't parse MAX") : 0;
    times = times(words);
  }

  /** Whether a sample passes the filters. */
  public boolean keeps(long time, double value) {
    return (!filtersValues || (value >= min && value <= max))
        && (times.length == 0 || Arrays.binarySearch(times, time) >= 0);
  }

  /** The earliest time that can pass the filters. */
  public long firstKept() {
    return times.length == 0 ? from : Math.max(from, times[0]);
  }

  public long lastKept() {
    return times.length == 0 ? to : Math.min(to, times[times.length - 1]);
  }

  /** The timestamp that a bucket gets in the reply. */
  public long date(long start) {
    return Buckets.plus(start, dateOffset);
  }

  /**
   * Parses the option COUNT. The same word after AGGREGATION or REDUCE names an aggregation, and is
   * skipped.
   */
  private static long count(SeriesArguments words) {
    int at = words.find("COUNT");
    while (words.is(at - 1, "AGGREGATION") || words.is(at - 1, "REDUCE")) {
      at = words.find("COUNT", at + 1);
    }
    if (at + 1 == words.count()) {
      throw SeriesException.of("COUNT argument is missing");
    }
    long count = at < 0 ? Long.MAX_VALUE : words.integer(at + 1, "Couldn't parse COUNT");
    if (count < 1) {
      throw SeriesException.of("Invalid COUNT value");
    }
    return count;
  }

  /** Parses the names after the keyword AGGREGATION, and checks the duration that follows them. */
  static List<Aggregation> aggregations(SeriesArguments words, int at) {
    long duration = words.integer(at + 2, "Couldn't parse AGGREGATION");
    String[] names = words.text(at + 1).split(",", AGGREGATIONS_MAX + 1);
    List<Aggregation> all = new ArrayList<>();
    for (String name : names) {
      if (name.isEmpty() && names.length > 1) {
        throw SeriesException.of("Empty aggregation type in list");
      } else if (all.size() == AGGREGATIONS_MAX) {
        throw SeriesException.of("Too many aggregation types");
      }
      all.add(
          Aggregation.named(name)
              .orElseThrow(() -> SeriesException.of("Unknown aggregation type")));
    }
    if (duration <= 0) {
      throw SeriesException.of("bucketDuration must be greater than zero");
    }
    return all;
  }

  /**
   * Returns the position of an option, which must be either three or {@code other} words after
   * AGGREGATION; -1 if it is absent.
   */
  private static int placed(SeriesArguments words, String keyword, int aggregation, int other) {
    int at = words.find(keyword);
    if (at >= 0 && at != aggregation + 3 && at != aggregation + other) {
      throw SeriesException.of(
          keyword + " flag should be the 3rd or " + other + "th flag after AGGREGATION flag");
    }
    return at;
  }

  private static long dateOffset(SeriesArguments words, int aggregation, long duration) {
    if (placed(words, "BUCKETTIMESTAMP", aggregation, 4) < 0) {
      return 0;
    }
    return switch (words
        .text(words.findWithValue("BUCKETTIMESTAMP") + 1)
        .toLowerCase(Locale.ROOT)) {
      case "-", "start" -> 0;
      case "~", "mid" -> duration / 2;
      case "+", "end" -> duration;
      default -> throw SeriesException.of("unknown BUCKETTIMESTAMP parameter");
    };
  }

  private static long alignment(SeriesArguments words, long from, long to) {
    int at = words.findWithValue("ALIGN");
    if (at < 0) {
      return 0;
    }
    boolean isStart = words.is(at + 1, "START") || words.is(at + 1, "-");
    boolean isEnd = words.is(at + 1, "END") || words.is(at + 1, "+");
    long alignment = isStart ? from : isEnd ? to : words.time(at + 1, "unknown ALIGN parameter");
    if (words.find("AGGREGATION") < 0) {
      throw SeriesException.of("ALIGN parameter can only be used with AGGREGATION");
    } else if (isStart && words.is(words.keys(), "-")) {
      throw SeriesException.of("start alignment can only be used with explicit start timestamp");
    } else if (isEnd && words.is(words.keys() + 1, "+")) {
      throw SeriesException.of("end alignment can only be used with explicit end timestamp");
    }
    return alignment;
  }

  private static long[] times(SeriesArguments words) {
    int at = words.find("FILTER_BY_TS");
    if (at < 0) {
      return new long[0];
    }
    long[] times =
        IntStream.rangeClosed(at + 1, at + TIMES_MAX)
            .mapToLong(words::number)
            .takeWhile(time -> time >= 0)
            .sorted()
            .toArray();
    if (times.length == 0) {
      throw SeriesException.of("FILTER_BY_TS one or more arguments are missing");
    }
    return times;
  }
}
