package io.pontoon.node.command.vector;

import io.pontoon.node.store.VectorGraphs;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives searches access to the graphs and cached filter fields that one replica derives from its
 * large vector sets.
 */
@NullMarked
public interface SetKeeper extends VectorGraphs.Keeper {
  /**
   * A search for the nearest elements among the graph's copies of the vectors.
   *
   * @param scans whether to compare with all elements that pass the filter, instead of walking the
   *     graph
   * @param visitsMax the number of visited nodes after which a walk switches to such a scan
   * @param isBounded whether the walk instead ends at {@code visitsMax}, with the elements that it
   *     has found
   */
  record GraphQuery(
      int count, int ef, IntPredicate filter, boolean scans, long visitsMax, boolean isBounded) {}

  /** A resumable search. The set may change between its calls. */
  interface GraphSearch {
    /** Works for about {@code steps} steps of {@code Work}, and returns how many it has taken. */
    long advance(long steps);

    /** The numbers of the elements that the search has found; null until the search is done. */
    int @Nullable [] results();

    long heapBytes();
  }

  /** Begins a search for a vector in its stored form; null while the graph lacks some vectors. */
  @Nullable GraphSearch nearest(ElementPages elements, byte[] stored, GraphQuery query);

  /** The set's cached filter fields; null while the set has no graph. */
  @Nullable AttributeColumns columns(ElementPages elements);

  /**
   * Whether searches may add to the cached filter fields. They may not while memory is full, or
   * while a rollback could restore earlier attributes.
   */
  boolean mayFillColumns();

  SuspendedSearches suspended();
}
