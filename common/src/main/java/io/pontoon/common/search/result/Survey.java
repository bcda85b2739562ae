package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.VectorClause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;

/**
 * A pass over a query that returns no rows. Its request consists of the constant's name, the word
 * SEARCH or AGGREGATE, and that command's arguments.
 */
@NullMarked
public enum Survey {
  /** Answered with {@link TextStatistics}. */
  STATISTICS,

  /**
   * Answered with {@link Row}s: the k nearest for a KNN query, otherwise only the row with the best
   * score.
   */
  SCORES,

  /** Answered with the number of matches of each of the {@link #clauses}, as varints. */
  COUNTS;

  private static final int CLAUSES_MAX = 128;

  /** The clauses that FT.PROFILE counts. Those near the root come first. */
  public static List<Clause> clauses(Query query) {
    List<Clause> clauses = new ArrayList<>(List.of(query.root()));
    for (int i = 0; i < clauses.size(); i++) {
      List<Clause> children = clauses.get(i).children();
      if (clauses.size() + children.size() <= CLAUSES_MAX) {
        clauses.addAll(children);
      }
    }
    return clauses;
  }

  /** Finds the best score of a query's results in the answers to {@link #SCORES}. */
  public static final class TopScore {
    private static final int SLICE_ROWS = 4096;

    private record Head(Row row, ByteReader rest) {}

    private final PriorityQueue<Head> heads =
        new PriorityQueue<>(Comparator.comparing(Head::row, Row.NEAREST));
    private int left;
    private double score;

    public TopScore(Query query, List<byte[]> answers) {
      VectorClause knn = query.knn();
      left = knn == null ? answers.size() : knn.k();
      answers.forEach(answer -> advance(new ByteReader(answer, 0, answer.length)));
    }

    /** Merges a slice; returns true when {@link #score} is known. */
    public boolean merge() {
      for (int i = 0; i < SLICE_ROWS && left > 0 && !heads.isEmpty(); i++) {
        Head head = heads.remove();
        score = head.row().score() > score ? head.row().score() : score;
        advance(head.rest());
        left--;
      }
      return left == 0 || heads.isEmpty();
    }

    public double score() {
      return score;
    }

    private void advance(ByteReader rest) {
      if (rest.hasMore()) {
        heads.add(new Head(Row.read(rest), rest));
      }
    }
  }
}
