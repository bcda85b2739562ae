package io.pontoon.node.search.query;

import io.pontoon.common.search.query.Query;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.match.TermCounter;
import io.pontoon.node.search.match.Visibility;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the first round of a query with the group's encoded {@code TextStatistics}. */
@NullMarked
public final class StatisticsTask implements QueryTask {
  private static final int BYTES_OF_TERM = 128;

  private final IndexContents contents;
  private final Query query;
  private final Visibility visibility;
  private @Nullable TermCounter counter;

  public StatisticsTask(IndexContents contents, Query query, Scope scope) {
    this.contents = contents;
    this.query = query;
    visibility = new Visibility(contents, scope);
  }

  @Override
  public boolean step(Budget budget) {
    if (!visibility.prepare(budget)) {
      return false;
    }
    counter = counter == null ? new TermCounter(contents, query, visibility) : counter;
    return counter.step(budget);
  }

  @Override
  public byte[] result() {
    return Objects.requireNonNull(counter).statistics().encode();
  }

  @Override
  public long heapBytes() {
    return BYTES_OF_TERM * (1L + (counter == null ? 0 : counter.expandedTerms()));
  }
}
