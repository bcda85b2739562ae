package io.pontoon.common.search.query;

import io.pontoon.common.search.SearchException;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The functions that rank documents by their text. */
@NullMarked
public enum Scorer {
  BM25STD,
  BM25STD_TANH,
  BM25STD_NORM,
  BM25,
  TFIDF,
  TFIDF_DOCNORM,
  DISMAX,
  DOCSCORE,
  HAMMING;

  static Scorer parse(String word) {
    for (Scorer scorer : values()) {
      if (scorer.word().equalsIgnoreCase(word)) {
        return scorer;
      }
    }
    throw new SearchException(
        "No such scorer "
            + SearchException.excerpt(word)
            + "; use one of "
            + Arrays.stream(values()).map(Scorer::word).collect(Collectors.joining(", ")));
  }

  /** Whether a score depends on the other documents of the index. */
  boolean usesStatistics() {
    return this != DISMAX && this != DOCSCORE && this != HAMMING;
  }

  private String word() {
    return name().replace('_', '.');
  }
}
