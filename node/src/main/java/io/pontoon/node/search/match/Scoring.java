package io.pontoon.node.search.match;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.Scorer;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.TextIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The formulas of Redis's scorers. Where Redis computes with floats, so do they, to give the same
 * digits. They use only the statistics of all groups and strict functions, so a document's score is
 * the same on every node.
 */
@NullMarked
final class Scoring {
  private static final float K1 = 1.2f;
  private static final float B = 0.75f;
  private static final float LEGACY_B = 0.5f;

  final Query query;
  final int tanhStretch;

  private final IndexContents contents;
  private final TextIndex text;
  final TextStatistics statistics;
  private final double averageLength;

  /**
   * The scorer. It is DOCSCORE if the query needs no scores, because that scorer ignores the
   * clauses.
   */
  private final Scorer scorer;

  Scoring(IndexContents contents, Query query, TextStatistics statistics) {
    this.contents = contents;
    this.query = query;
    tanhStretch = query.settings().number(SearchSetting.BM25STD_TANH_FACTOR);
    this.statistics = statistics;
    text = contents.text();
    averageLength = statistics.averageLength();
    scorer = query.scored() ? query.scorer() : Scorer.DOCSCORE;
  }

  /** The inverse document frequency of a term. */
  double idf(@Nullable Field tagField, String term) {
    if (scorer == Scorer.DOCSCORE || scorer == Scorer.DISMAX) {
      return 1;
    }
    long having = statistics.frequency(tagField, term);
    long all = Math.max(statistics.documents(), having);
    if (isStandard()) {
      return StrictMath.log(1 + ((float) (all - having) + 0.5f) / ((float) having + 0.5f));
    }
    return Math.getExponent(1 + (double) (all + 1) / Math.max(having, 1));
  }

  /** What a term with this weighted frequency adds to a document's score. */
  double term(int document, double weight, double idf, double frequency) {
    return switch (scorer) {
      case BM25STD, BM25STD_TANH, BM25STD_NORM -> {
        // An index without any text has no lengths to compare.
        double relative =
            averageLength == 0 ? B : B * (float) text.length(document) / averageLength;
        yield weight * idf * frequency * (K1 + 1) / (frequency + K1 * (1 - B + relative));
      }
      case BM25 ->
          weight * idf * frequency / (frequency + K1 * (1 - LEGACY_B + LEGACY_B * averageLength));
      case TFIDF, TFIDF_DOCNORM, DISMAX -> weight * frequency * idf;
      case DOCSCORE, HAMMING -> 0;
    };
  }

  /** The score that a condition without terms adds, such as a numeric range. */
  double condition(int document, double weight) {
    return isStandard() ? 0 : term(document, weight, 1, 1);
  }

  /** Combines the scores of a union's children. */
  double union(double one, double other) {
    return scorer == Scorer.DISMAX ? Math.max(one, other) : one + other;
  }

  /** A document's score, after {@code root} has evaluated it. */
  double total(int document, Matcher root) {
    double own = contents.documents().score(document);
    return switch (scorer) {
      case BM25STD -> own * root.score;
      case BM25STD_TANH -> StrictMath.tanh(own * root.score / tanhStretch);
      case BM25STD_NORM -> normalized(own * root.score);
      case HAMMING -> {
        root.evaluation.budget.spend(10 + query.payload().length() / 8);
        int bits = differingBits(document);
        yield bits < 0 ? 0 : 1.0 / (bits + 1);
      }
      case BM25 -> own * root.score / root.spread(document);
      case TFIDF, TFIDF_DOCNORM -> {
        int norm = norm(document);
        yield norm == 0 ? 0 : own * root.score / norm / root.spread(document);
      }
      case DISMAX -> root.score;
      case DOCSCORE -> own;
    };
  }

  /**
   * Divides a score by the query's top score. The result is capped at 1, because a document that
   * was written after the top score was found may score higher.
   */
  double normalized(double score) {
    double top = query.settings().topScore();
    return top == 0 ? score : score >= top ? 1 : score / top;
  }

  /** The Hamming distance of a document's payload from the query's; -1 if their lengths differ. */
  int differingBits(int document) {
    String wanted = query.payload();
    String own = contents.payload(document, wanted.length());
    if (own == null || own.isEmpty()) {
      return -1;
    }
    int bits = 0;
    for (int i = 0; i < own.length(); i++) {
      bits += Integer.bitCount(own.charAt(i) ^ wanted.charAt(i));
    }
    return bits;
  }

  /** The value by which the TFIDF scorers normalize a document's score. */
  int norm(int document) {
    return scorer == Scorer.TFIDF ? text.maxFrequency(document) : text.length(document);
  }

  Scorer scorer() {
    return scorer;
  }

  double averageLength() {
    return averageLength;
  }

  /** Whether a score depends on the distances between the words. */
  boolean usesSpread() {
    return scorer == Scorer.BM25 || scorer == Scorer.TFIDF || scorer == Scorer.TFIDF_DOCNORM;
  }

  private boolean isStandard() {
    return scorer == Scorer.BM25STD
        || scorer == Scorer.BM25STD_TANH
        || scorer == Scorer.BM25STD_NORM;
  }
}
