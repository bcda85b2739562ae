package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.StepBudget;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One slice of a {@link SimilaritySearch}. A long search is spread over several executions of its
 * command, and a slice is the work of one execution. The slice holds the set's current elements and
 * a budget of steps. If the command cannot be sliced, only the per-command limit on examined
 * elements applies.
 */
@NullMarked
final class SearchSlice implements LongConsumer, AutoCloseable {
  /** The work budget of one slice in steps, about two milliseconds. */
  private static final long STEPS = 400_000;

  final ElementPages elements;
  final @Nullable SetKeeper keeper;
  final QueryVector query;

  /** The query in its stored form. */
  final byte[] stored;

  private final @Nullable CachedFilter cached;
  private final int excluded;
  private final StepBudget budget;
  private final long allowance;
  private long spent;

  SearchSlice(
      Execution x,
      ElementPages elements,
      byte[] stored,
      int excluded,
      @Nullable AttributeFilter filter) {
    this.elements = elements;
    keeper = elements.keeper();
    this.excluded = excluded;
    this.stored = stored;
    budget = new StepBudget(x);
    allowance = keeper != null && x.slicing() != Execution.Slicing.NONE ? STEPS : Long.MAX_VALUE;
    cached = filter == null ? null : new CachedFilter(filter, elements, keeper, this);
    query = new QueryVector(x, elements, stored);
  }

  @Override
  public void accept(long steps) {
    spent += steps;
    budget.accept(steps);
  }

  long spent() {
    return spent;
  }

  boolean isOver() {
    return spent >= allowance;
  }

  boolean hasFilter() {
    return cached != null;
  }

  private boolean isEligible(int number) {
    return number < elements.size() && number != excluded;
  }

  /** See {@link CachedFilter#mayPass}. */
  boolean mayPass(int number) {
    return isEligible(number) && (cached == null || cached.mayPass(number));
  }

  /** See {@link CachedFilter#probablyPasses}. */
  boolean probablyPasses(int number) {
    return isEligible(number) && (cached == null || cached.probablyPasses(number));
  }

  /** See {@link CachedFilter#passes}. */
  boolean passes(int number) {
    return cached == null || cached.passes(number);
  }

  @Override
  public void close() {
    query.close();
  }
}
