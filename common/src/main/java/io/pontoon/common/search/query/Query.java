package io.pontoon.common.search.query;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A parsed query, with its parameters substituted and its words expanded to their stems.
 *
 * @param root the condition; with KNN, the filter
 * @param distances the vector clauses whose distances are in the results; KNN comes first
 * @param patterns the prefix, suffix, wildcard and fuzzy terms, by their numbers
 * @param hasText whether it has a text term or pattern
 * @param scored whether scores are computed
 * @param timeoutMillis 0 if the command names none
 */
@NullMarked
public record Query(
    IndexDefinition definition,
    Clause root,
    @Nullable VectorClause knn,
    List<VectorClause> distances,
    List<Operator.Pattern> patterns,
    boolean hasText,
    boolean scored,
    Scorer scorer,
    Language language,
    int dialect,
    Map<String, String> params,
    long timeoutMillis) {

  /** The most terms that one pattern stands for: the first ones in byte order. */
  public static final int EXPANSIONS_MAX = 200;

  /** An upper estimate of the heap that a query of this length takes once it is parsed. */
  public static long heapBytes(int length) {
    // A clause takes about 160 bytes for two of text, and the number of clauses is bounded.
    return 80L * Math.min(length, 256 << 10);
  }

  public List<String> distanceNames() {
    return distances.stream().map(VectorClause::distanceName).toList();
  }

  /** Whether the result depends on the terms and counts of all groups. */
  public boolean needsStatistics() {
    return !patterns.isEmpty() || (scored && scorer.usesStatistics());
  }

  Query withScores(boolean wanted) {
    return new Query(
        definition,
        root,
        knn,
        distances,
        patterns,
        hasText,
        wanted,
        scorer,
        language,
        dialect,
        params,
        timeoutMillis);
  }
}
