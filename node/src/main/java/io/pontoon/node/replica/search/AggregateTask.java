package io.pontoon.node.replica.search;

import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.aggregate.GroupAggregation;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.MemoryPool;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import org.jspecify.annotations.NullMarked;

/** A group's part of FT.AGGREGATE: finds the matches, then encodes the partial result. */
@NullMarked
final class AggregateTask implements QueryTask {
  private final MemoryAccount memory;
  private final GroupAggregation aggregation;
  private final QueryTask matching;
  private boolean hasMatched;

  /**
   * {@code statistics} holds the encoded text statistics of all groups, or is empty if none are
   * needed.
   */
  AggregateTask(SearchIndex index, AggregateRequest request, byte[] statistics, Scope scope) {
    this.memory = new MemoryAccount(new MemoryPool(scope.maxBytes()));
    this.aggregation = new GroupAggregation(request, memory);
    TextStatistics all = statistics.length == 0 ? null : TextStatistics.decode(statistics);
    this.matching = index.matches(request.query(), all, scope, aggregation);
  }

  @Override
  public boolean step(Budget budget) {
    if (!hasMatched) {
      hasMatched = matching.step(budget);
      aggregation.spill();
    }
    if (!hasMatched || budget.isSpent()) {
      return false;
    }
    boolean done = aggregation.finish(budget.left());
    budget.spend(done ? 0 : budget.left());
    return done;
  }

  @Override
  public byte[] result() {
    return aggregation.result();
  }

  @Override
  public long heapBytes() {
    return matching.heapBytes() + memory.bytes();
  }
}
