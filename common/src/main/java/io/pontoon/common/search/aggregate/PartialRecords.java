package io.pontoon.common.search.aggregate;

import org.jspecify.annotations.NullMarked;

/** The kinds of record in a group's partial result. Each record begins with its kind. */
@NullMarked
final class PartialRecords {
  /** A record with the number of rows that have reached the first SORTBY or GROUPBY. */
  static final int COUNT = 1;

  /** A record with a length in bytes, followed by sorted rows. */
  static final int RUN = 2;

  /** A record with the keys of one GROUPBY group, encoded as a row. */
  static final int GROUP = 3;

  /**
   * A record with the number of a reducer, followed by a fragment of its state for the preceding
   * {@link #GROUP}.
   */
  static final int STATE = 4;

  private PartialRecords() {}
}
