package io.pontoon.common.series;

import org.jspecify.annotations.NullMarked;

/**
 * The rounds in which a router asks all groups for a {@link LabelQuery}. Each round receives the
 * results of the previous one. Only the option LATEST needs {@link #SOURCES} and {@link
 * #OPEN_BUCKETS}.
 */
@NullMarked
public enum QueryPhase {
  /** Returns, for each matching series that is a rule's destination, the key of its source. */
  SOURCES,
  /**
   * Returns, for each matching destination series, the {@link Sample} of its rule's open bucket.
   * The source's group computes it.
   */
  OPEN_BUCKETS,
  /**
   * Returns, for each matching series, its part of the reply; with GROUPBY, its value of the
   * grouping label and its samples.
   */
  RESULTS;

  /**
   * A separator in a request for one slice of the results. The phase's name precedes the separator,
   * and the lowest key to return follows it. If a group stops before its last key, it appends one
   * more string to its reply: the last key that it has examined.
   */
  public static final char SLICE = '>';
}
