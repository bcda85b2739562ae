package io.pontoon.common.series;

import org.jspecify.annotations.NullMarked;

/**
 * The rounds in which a router asks all groups for a {@link LabelQuery}. Each gets the payloads of
 * the round before. Only LATEST needs the first two.
 */
@NullMarked
public enum QueryPhase {
  /** For each match that is a rule's destination: the key of its source. */
  SOURCES,
  /** For each such destination: the {@link Sample} of the open bucket, from the source's group. */
  OPEN_BUCKETS,
  /** For each match: its part of the reply, or with GROUPBY its label's value and its samples. */
  RESULTS;

  /**
   * Follows the phase's name in a slice, and precedes the lowest key to return. A group that stops
   * early ends its reply with one more string: the last key that it has examined.
   */
  public static final char SLICE = '>';
}
