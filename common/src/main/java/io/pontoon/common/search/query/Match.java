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

  /**
   * The document's vector distance for the query's vector clause at this position, or NaN if it has
   * none.
   */
  double distance(int position);

  /**
   * The value of a schema field, hash field or JSONPath: a Double for a numeric field, otherwise a
   * byte string. The value is read from the index if it is stored there, and otherwise from the
   * key.
   */
  @Nullable Object value(String nameOrPath);

  /** The text of a schema field, hash field or JSONPath, as RETURN gives it. */
  @Nullable String load(String nameOrPath);

  /** Visits all fields of a hash, or a JSON document as the one field {@code $}. */
  void loadAll(BiConsumer<String, String> visitor);

  /** The query's text terms that occur in the document. */
  List<String> matchedTerms();

  /**
   * Charges the {@link MatchSink}'s work to the query's budget for the current slice, in units of
   * about 10 ns.
   */
  void charge(long units);
}
