package io.pontoon.common.search.query;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A document that matches a query. It is valid only during {@link MatchSink#accept}. */
@NullMarked
public interface Match {
  String key();

  /** The text score; 0 unless the query was parsed with scores. */
  double score();

  /** The vector distance with this position in the query's distance names, or NaN. */
  double distance(int position);

  /**
   * The value of a schema field, hash field or JSONPath: a Double for a numeric field, otherwise a
   * byte string. It comes from the index if that holds it, and otherwise from the key.
   */
  @Nullable Object value(String nameOrPath);

  /** The text of a schema field, hash field or JSONPath, as RETURN gives it. */
  @Nullable String load(String nameOrPath);

  /** Visits all fields of a hash, or a JSON document as the one field {@code $}. */
  void loadAll(BiConsumer<String, String> visitor);

  /** The query's text terms that occur in the document. */
  List<String> matchedTerms();

  /** Counts the sink's own work against the slice, in units of about 10 ns. */
  void charge(long units);
}
