package io.pontoon.common.search.catalog;

import org.jspecify.annotations.NullMarked;

/** What a group computes for a {@link QueryStep}. New constants go to the end. */
@NullMarked
public enum QueryKind {
  /** Checks the parts of a definition that only nodes can parse; needs no index. */
  CHECK,
  /** The figures of FT.INFO; does not wait for the backfill. */
  INFO,
  /** The keys of some documents, for FT.DROPINDEX with DD. */
  KEYS,
  /** One round of FT.SEARCH, which may take several. */
  SEARCH,
  TAG_VALUES,
  /** The text statistics for the query of an FT.AGGREGATE. */
  AGGREGATE_STATISTICS,
  AGGREGATE,
  /** The indexed words that are similar to the words of an FT.SPELLCHECK. */
  SPELLING,
  /** A {@code Survey} of the query of an FT.SEARCH or FT.AGGREGATE. */
  SURVEY
}
