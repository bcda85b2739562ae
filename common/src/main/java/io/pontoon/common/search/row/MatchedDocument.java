package io.pontoon.common.search.row;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A document that matches a query. It is valid only during {@link RowSink#accept}. Names have each
 * byte as one character (ISO 8859-1).
 */
@NullMarked
public interface MatchedDocument {
  byte[] key();

  /** The text score; read only if {@link RowSink#needsScores}. */
  double score();

  /** The distance from the vector of the query's KNN clause; read only if there is one. */
  double distance();

  /**
   * The value of a schema field by its alias, of a distance by the name that the query gives it, of
   * any other field of a hash, or of a JSONPath; null if the document has none. Numeric schema
   * fields and distances are {@link Value.Numeric}.
   */
  @Nullable Value load(String name);

  /** Passes each field of a hash, or a whole JSON document under the name {@code $}. */
  void loadAll(BiConsumer<String, Value> fields);

  /** The query's terms that occur in the document; read only if {@link RowSink#needsScores}. */
  List<String> matchedTerms();
}
