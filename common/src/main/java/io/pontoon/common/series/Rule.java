package io.pontoon.common.series;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A compaction rule, with the state of its open bucket, which is the bucket that holds the source's
 * newest sample.
 */
@NullMarked
public final class Rule {
  /** The value of {@link #open} before the rule's first sample. */
  public static final long NONE = -1;

  /** The destination series, named relative to the source; see {@link SeriesNames}. */
  public String destination;

  public final Buckets buckets;
  public final Aggregate aggregate;

  /** The start of the open bucket. */
  public long open;

  Rule(String destination, Buckets buckets, long open, Aggregate aggregate) {
    this.destination = destination;
    this.buckets = buckets;
    this.open = open;
    this.aggregate = aggregate;
  }

  /** Parses the options of TS.CREATERULE. */
  public static Rule parse(SeriesArguments words, String destination) {
    int at = words.find("AGGREGATION");
    if (at < 0 || words.count() > 6) {
      throw words.wrongArity();
    }
    List<Aggregation> types = RangeQuery.aggregations(words, at);
    long alignment = words.count() < 6 ? 0 : words.time(at + 3, "Couldn't parse alignTimestamp");
    if (types.size() > 1) {
      throw SeriesException.of("CREATERULE requires exactly one aggregation type");
    }
    Buckets buckets = new Buckets(words.number(at + 2), alignment);
    return new Rule(destination, buckets, NONE, new Aggregate(types.getFirst()));
  }

  /**
   * The sample that the destination would get if the open bucket ended now; null if no bucket is
   * open.
   */
  public @Nullable Sample latest() {
    return open == NONE ? null : new Sample(open, aggregate.result());
  }
}
