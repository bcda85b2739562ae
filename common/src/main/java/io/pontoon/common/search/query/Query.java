package io.pontoon.common.search.query;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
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
 * @param payload what the scorer HAMMING compares with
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
    long timeoutMillis,
    QuerySettings settings,
    String payload,
    Format format) {
  /** How a reply gives JSON values. */
  public enum Format {
    STRING,
    EXPAND,
    /** The client has asked for FORMAT EXPAND with a dialect that does not support it. */
    CONFLICTING
  }

  /** The most terms that one pattern expands to: the first ones in byte order. */
  public int expansionsMax() {
    return settings.number(SearchSetting.MAXPREFIXEXPANSIONS);
  }

  /**
   * The most terms that a group reports for one pattern. This may be one more than {@link
   * #expansionsMax}. If the extra term is present, the router knows that the pattern matches more
   * terms than the limit allows.
   */
  public long expansionsListed() {
    return expansionsMax() + (settings.arePresent() && repliesAsRedis8() ? 1L : 0L);
  }

  /** See {@link QuerySettings#repliesAsRedis8}. */
  public boolean repliesAsRedis8() {
    return settings.repliesAsRedis8();
  }

  /**
   * Whether a hash field is omitted when an entire document is returned, because it is only
   * metadata.
   */
  public boolean hides(String hashField) {
    return !definition.json()
        && (hashField.equals(definition.payloadField())
            || (repliesAsRedis8()
                && (hashField.equals(definition.scoreField())
                    || hashField.equals(definition.languageField()))));
  }

  /** Whether JSON values are loaded as the arrays of all matches of their paths. */
  public boolean loadsArrays() {
    return dialect >= 3 || expands();
  }

  public boolean expands() {
    return format != Format.STRING;
  }

  /** Refuses a FORMAT that the query's dialect or the client's protocol does not support. */
  public void checkFormat(boolean resp3) {
    if (format == Format.CONFLICTING) {
      throw new SearchException("EXPAND format requires dialect 3 or greater");
    }
    if (expands() && !(resp3 && definition.json())) {
      throw new SearchException(
          "EXPAND format is only supported with " + (resp3 ? "JSON" : "RESP3"));
    }
  }

  /** Whether the query's scores are relative to the highest score in all groups. */
  public boolean needsTopScore() {
    return scored && scorer == Scorer.BM25STD_NORM;
  }

  /** A query that consists of just this clause, and computes no scores. */
  public Query only(Clause clause) {
    return copy(clause, null, false);
  }

  /** An upper estimate of the heap that a query of this length takes once it is parsed. */
  public static long heapBytes(int length) {
    // A clause takes about 160 bytes for two bytes of text, and the number of clauses is bounded.
    return 80L * Math.min(length, 256 << 10);
  }

  public List<String> distanceNames() {
    return distances.stream().map(VectorClause::distanceName).toList();
  }

  /** Whether the result depends on term statistics that are summed over all groups. */
  public boolean needsStatistics() {
    return !patterns.isEmpty() || (scored && scorer.usesStatistics());
  }

  Query withScores(boolean wanted) {
    return copy(root, knn, wanted);
  }

  private Query copy(Clause root, @Nullable VectorClause knn, boolean wanted) {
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
        timeoutMillis,
        settings,
        payload,
        format);
  }
}
