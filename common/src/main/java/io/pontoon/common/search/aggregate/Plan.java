package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.expression.Expression;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.reducer.Accumulator;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The steps of an aggregation, bound to column numbers. Each column is written by one step only, so
 * a document's field can be loaded at any time before it is read. A <i>barrier</i> is a step that
 * needs all rows: SORTBY or GROUPBY.
 *
 * @param loads the fields that a group loads before the first stage
 * @param lateLoads the fields that it loads only for rows that the first barrier may keep
 * @param stages the first stage runs in the groups, up to its barrier; the last stage has no
 *     barrier
 * @param columns the columns of the reply, by name
 * @param allFieldsColumn the column with the names and values of {@code LOAD *}, or -1
 */
@NullMarked
record Plan(
    List<Load> loads,
    List<Load> lateLoads,
    List<Stage> stages,
    Map<String, Integer> columns,
    int allFieldsColumn,
    boolean readsKeys) {

  record Load(int column, Function<Match, @Nullable Value> reader) {}

  /** APPLY, which stores its result in a column, or FILTER. */
  record Evaluation(Expression expression, int column) {
    static final int FILTER = -1;
  }

  /** Steps that take one row at a time, and the step after them that needs all rows. */
  record Stage(List<Evaluation> evaluations, long workPerRow, @Nullable Barrier barrier) {
    /**
     * Runs the stage's APPLY and FILTER steps on the row, and returns whether it has passed all
     * filters.
     */
    boolean passes(Row row) {
      for (Evaluation evaluation : evaluations) {
        Value value = evaluation.expression().evaluate(row);
        if (evaluation.column() != Evaluation.FILTER) {
          row.handle(Values.bytes(value));
          row.set(evaluation.column(), value);
        } else if (!Values.isTrue(value)) {
          return false;
        }
      }
      return true;
    }
  }

  sealed interface Barrier {}

  /**
   * SORTBY and LIMIT.
   *
   * @param nearest whether this is the KNN clause, whose dropped rows do not count as matches
   */
  record Arrange(RowOrder order, long offset, long count, boolean nearest) implements Barrier {
    static final long UNLIMITED = Long.MAX_VALUE / 2;

    /** The number of leading rows that can be in the result. */
    long end() {
      return offset + count;
    }
  }

  /** GROUPBY. Its rows have the keys in their first columns, then the reducers' results. */
  record Group(List<Integer> keys, List<Supplier<Accumulator>> reducers) implements Barrier {}

  /**
   * The first SORTBY or GROUPBY, which each group runs on its own rows before the router merges the
   * results.
   */
  Barrier firstBarrier() {
    return Objects.requireNonNull(stages.getFirst().barrier());
  }

  /** Whether the client has asked for sorting or grouping. */
  boolean reorders() {
    return stages.stream()
        .map(Stage::barrier)
        .anyMatch(barrier ->
            barrier instanceof Group
                || (barrier instanceof Arrange arrange && !arrange.order().keys().isEmpty()));
  }
}
