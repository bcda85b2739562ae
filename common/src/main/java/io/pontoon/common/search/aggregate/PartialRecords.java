package io.pontoon.common.search.aggregate;

import org.jspecify.annotations.NullMarked;

/** The kinds of record in a group's partial result. Each record begins with its kind. */
@NullMarked
final class PartialRecords {
  /** The number of rows that have reached the barrier. */
  static final int COUNT = 1;

  /** A length in bytes, then sorted rows. */
  static final int RUN = 2;

  /** A row with the keys of a group. */
  static final int GROUP = 3;

  /** The number of a reducer, then a fragment of its state for the latest group. */
  static final int STATE = 4;

  private PartialRecords() {}
}
