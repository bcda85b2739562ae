package io.pontoon.common.search.query;

import org.jspecify.annotations.NullMarked;

/** Receives the matches of a query in one group. */
@NullMarked
public interface MatchSink {
  /** Returns false to end the query early. */
  boolean accept(Match match);

  /**
   * Whether the sink may read values from the documents' keys, which are then checked for
   * concurrent changes.
   */
  boolean loadsValues();
}
