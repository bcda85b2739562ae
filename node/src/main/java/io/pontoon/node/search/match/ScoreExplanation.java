package io.pontoon.node.search.match;

import static java.util.Locale.ROOT;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.query.Scorer;
import io.pontoon.common.search.text.WordForms;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the reply to EXPLAINSCORE in Redis's format: each matching clause's formula, nested as in
 * the query.
 */
@NullMarked
final class ScoreExplanation {
  private static final int UNITS_OF_LINE = 400;

  private final RespWriter out = new RespWriter(256);
  private final int document;
  private final Evaluation evaluation;
  private final Scoring scoring;

  private ScoreExplanation(int document, Evaluation evaluation) {
    this.document = document;
    this.evaluation = evaluation;
    scoring = evaluation.scoring;
  }

  /** Explains the document that {@code root} has just evaluated. */
  static String of(int document, Matcher root) {
    ScoreExplanation explanation = new ScoreExplanation(document, root.evaluation);
    explanation.total(root);
    return ByteStrings.of(explanation.out.toBytes());
  }

  private void total(Matcher root) {
    double own = evaluation.contents.documents().score(document);
    String line = withoutClauses(own);
    if (line != null) {
      out.bulk(line);
      return;
    }
    switch (scoring.scorer()) {
      case BM25STD_NORM -> parent(normalization(own * root.score), 1);
      case BM25STD, BM25STD_TANH -> {
        if (scoring.scorer() == Scorer.BM25STD_TANH) {
          parent(
              String.format(
                  ROOT,
                  "Final Normalized BM25 : tanh(stretch factor 1/%d * Final BM25 %.2f)",
                  scoring.tanhStretch,
                  own * root.score),
              1);
        }
        parent(
            String.format(
                ROOT, "Final BM25 : words BM25 %.2f * document score %.2f", root.score, own),
            1);
      }
      case BM25 ->
          parent(
              String.format(
                  ROOT,
                  "Final BM25 : words BM25 %.2f * document score %.2f / slop %d",
                  root.score,
                  own,
                  root.spread(document)),
              1);
      case TFIDF, TFIDF_DOCNORM ->
          parent(
              String.format(
                  ROOT,
                  "Final TFIDF : words TFIDF %.2f * document score %.2f / norm %d / slop %d",
                  root.score,
                  own,
                  scoring.norm(document),
                  root.spread(document)),
              1);
      case DISMAX, DOCSCORE, HAMMING -> {}
    }
    clause(root);
  }

  private String normalization(double score) {
    return String.format(
        ROOT,
        "Final BM25STD.NORM: %.2f = Original Score: %.2f / Max Score: %.2f",
        scoring.normalized(score),
        score,
        scoring.query.settings().topScore());
  }

  /** The explanation of a score that does not depend on the clauses; otherwise null. */
  private @Nullable String withoutClauses(double own) {
    return switch (scoring.scorer()) {
      case DOCSCORE -> String.format(ROOT, "Document's score is %.2f", own);
      case HAMMING -> {
        int bits = scoring.differingBits(document);
        yield bits < 0
            ? "Payloads provided to scorer vary in length"
            : String.format(
                ROOT,
                "String length is %d. Bit count is %d. Result is (1 / count + 1) = %.2f",
                scoring.query.payload().length(),
                bits,
                1.0 / (bits + 1));
      }
      case TFIDF, TFIDF_DOCNORM -> {
        String norm = scoring.scorer() == Scorer.TFIDF ? "max frequency" : "length";
        yield (own != 0 && scoring.norm(document) != 0) || !scoring.query.repliesAsRedis8()
            ? null
            : "Document " + (own == 0 ? "score" : norm) + " is 0";
      }
      default -> null;
    };
  }

  private void clause(Matcher matcher) {
    evaluation.budget.spend(UNITS_OF_LINE);
    List<Matcher> children = matcher.matchedChildren();
    if (children.isEmpty()) {
      out.bulk(matcher instanceof TermMatcher term ? term(term) : condition(matcher));
    } else if (children.size() == 1
        && matcher.weight == 1
        && !(scoring.query.repliesAsRedis8() && matcher.isAlwaysExplained())) {
      clause(children.getFirst());
    } else {
      parent(combination(matcher, children), children.size());
      children.forEach(this::clause);
    }
  }

  private String combination(Matcher matcher, List<Matcher> children) {
    double sum = 0;
    for (Matcher child : children) {
      sum = matcher instanceof OrMatcher ? scoring.union(sum, child.score) : sum + child.score;
    }
    return switch (scoring.scorer()) {
      case BM25STD, BM25STD_TANH, BM25STD_NORM, BM25 ->
          String.format(ROOT, "(Weight %.2f * children BM25 %.2f)", matcher.weight, sum);
      case TFIDF, TFIDF_DOCNORM ->
          String.format(ROOT, "(Weight %.2f * total children TFIDF %.2f)", matcher.weight, sum);
      case DISMAX, DOCSCORE, HAMMING ->
          String.format(
              ROOT,
              "%.2f = Weight %.2f * children DISMAX %.2f",
              matcher.score,
              matcher.weight,
              sum);
    };
  }

  private String term(TermMatcher term) {
    int frequency = term.frequency(document);
    double idf = term.describe().idf();
    String text = term.text().replace(WordForms.STEM_MARK, '+').replace(WordForms.SOUND_MARK, '<');
    return switch (scoring.scorer()) {
      case BM25STD, BM25STD_TANH, BM25STD_NORM -> standard(text, term, idf, frequency);
      case BM25 -> legacy(term, String.format(ROOT, "IDF %.2f * ", idf), frequency);
      case TFIDF, TFIDF_DOCNORM ->
          String.format(
              ROOT,
              "(TFIDF %.2f = Weight %.2f * TF %d * IDF %.2f)",
              term.score,
              term.weight,
              frequency,
              idf);
      case DISMAX, DOCSCORE, HAMMING -> dismax(term, frequency);
    };
  }

  /** Explains a clause without terms, such as a range, a negation or the wildcard. */
  private String condition(Matcher matcher) {
    boolean counts = matcher.score != 0;
    return switch (scoring.scorer()) {
      case BM25STD, BM25STD_TANH, BM25STD_NORM ->
          counts ? standard("*", matcher, 1, 1) : "Irrelevant token -> score is 0";
      case BM25 -> counts ? legacy(matcher, "", 1) : "Frequency 0 -> value 0";
      case TFIDF, TFIDF_DOCNORM ->
          String.format(
              ROOT,
              "(TFIDF %.2f = Weight %.2f * Frequency %d)",
              matcher.score,
              matcher.weight,
              counts ? 1 : 0);
      case DISMAX, DOCSCORE, HAMMING -> dismax(matcher, counts ? 1 : 0);
    };
  }

  private String standard(String text, Matcher matcher, double idf, double frequency) {
    return String.format(
        ROOT,
        "%s: (%.2f = Weight %.2f * IDF %.2f * (F %.2f * (k1 1.2 + 1)) / (F %.2f + k1 1.2 * (1 - b"
            + " 0.75 + b 0.75 * Doc Len %d / Average Doc Len %.2f)))",
        text,
        matcher.score,
        matcher.weight,
        idf,
        frequency,
        frequency,
        evaluation.contents.text().length(document),
        scoring.averageLength());
  }

  private String legacy(Matcher matcher, String idf, int frequency) {
    return String.format(
        ROOT,
        "(%.2f = Weight %.2f * %sF %d / (F %d + k1 1.2 * (1 - b 0.5 + b 0.5 * Average Len %.2f)))",
        matcher.score,
        matcher.weight,
        idf,
        frequency,
        frequency,
        scoring.averageLength());
  }

  private static String dismax(Matcher matcher, int frequency) {
    return String.format(
        ROOT, "DISMAX %.2f = Weight %.2f * Frequency %d", matcher.score, matcher.weight, frequency);
  }

  /** Begins a line that has this many lines below it. */
  private void parent(String line, int children) {
    out.array(2);
    out.bulk(line);
    out.array(children);
  }
}
