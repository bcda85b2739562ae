package io.pontoon.common.search.row;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Consumes one group's matching documents, in any order, and produces its partial result. */
@NullMarked
public interface RowSink {
  /** Whether scores or matched terms are read. */
  boolean needsScores();

  /**
   * Takes one document, and returns the work that it cost, in units of about 100 ns. With a KNN
   * clause the caller passes only the group's k nearest documents.
   */
  int accept(MatchedDocument document);

  /** Whether further documents cannot change the result, because it is an error. */
  boolean hasFailed();

  /**
   * Encodes the result after the last document, within a budget of work. Returns null until it is
   * complete. An error is part of the result, so no method of a sink throws.
   */
  byte @Nullable [] finish(int budget);
}
