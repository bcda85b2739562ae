package io.pontoon.node.search.query;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.result.Row;
import io.pontoon.common.search.result.Survey;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One group's answer to a {@link Survey} of scores or counts. */
@NullMarked
public final class SurveyTask implements QueryTask {
  private static final int UNITS_OF_ROW = 30;

  private final IndexContents contents;
  private final TextStatistics statistics;
  private final Scope scope;
  private final boolean counts;
  private final Deque<Query> queries = new ArrayDeque<>();
  private final ByteWriter out = new ByteWriter(64);
  private @Nullable Matches matches;
  private double best;

  public SurveyTask(
      IndexContents contents, Survey survey, Query query, TextStatistics statistics, Scope scope) {
    this.contents = contents;
    this.statistics = statistics;
    this.scope = scope;
    counts = survey == Survey.COUNTS;
    queries.addAll(
        counts ? Survey.clauses(query).stream().map(query::only).toList() : List.of(query));
  }

  @Override
  public boolean step(Budget budget) {
    while (!queries.isEmpty() && !budget.isSpent()) {
      boolean isNearest = queries.getFirst().knn() != null;
      matches =
          matches == null ? new Matches(contents, queries.getFirst(), statistics, scope) : matches;
      if (!matches.prepare(budget) || !scan(matches, isNearest, budget)) {
        return false;
      }
      if (counts) {
        out.putVarint(matches.total());
      } else if (!isNearest) {
        write("", best, 0);
      }
      matches = null;
      queries.removeFirst();
    }
    return queries.isEmpty();
  }

  private boolean scan(Matches source, boolean isNearest, Budget budget) {
    Matches.Pruner pruner = (_, candidates) -> counts ? 0 : candidates;
    int document = source.next(pruner);
    for (; document >= 0; document = source.next(pruner)) {
      double score = source.score(document);
      best = score > best ? score : best;
      if (isNearest) {
        write(
            ByteStrings.of(contents.documents().key(document)),
            score,
            source.distance(document, 0));
        budget.spend(UNITS_OF_ROW);
      }
    }
    return document == Matches.END;
  }

  private void write(String key, double score, double distance) {
    new Row(key, score, distance, score, null, null).write(out);
    if (out.length() > scope.maxBytes()) {
      throw SearchException.tooLarge(scope.maxBytes());
    }
  }

  @Override
  public byte[] result() {
    return out.toBytes();
  }

  @Override
  public long heapBytes() {
    return out.array().length + (matches == null ? 0 : matches.heapBytes());
  }
}
