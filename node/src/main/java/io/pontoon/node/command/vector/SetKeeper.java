package io.pontoon.node.command.vector;

import io.pontoon.node.store.VectorGraphs;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one replica derives from its large vector sets, as searches use it. */
@NullMarked
public interface SetKeeper extends VectorGraphs.Keeper {
  /**
   * A search for the nearest elements among the graph's copies of the vectors.
   *
   * @param scans whether to compare with all elements that pass, instead of walking the graph
   * @param visitsMax the number of nodes after which a walk switches to that scan
   * @param isBounded whether it ends there instead, with the elements that it has found
   */
  record GraphQuery(
      int count, int ef, IntPredicate filter, boolean scans, long visitsMax, boolean isBounded) {}

  /** A resumable search. The set may change between its calls. */
  interface GraphSearch {
    /** Works for about {@code steps} steps of {@code Work}, and returns how many it has taken. */
    long advance(long steps);

    /** The numbers of the elements; null until the search is done. */
    int @Nullable [] results();

    long heapBytes();
  }

  /** Begins a search for a vector in its stored form; null while the graph lacks some vectors. */
  @Nullable GraphSearch nearest(ElementPages elements, byte[] stored, GraphQuery query);

  /** The set's cached filter fields; null while the set has no graph. */
  @Nullable AttributeColumns columns(ElementPages elements);

  /**
   * Whether the columns may be filled. They may not while memory is full, or while a rollback could
   * restore other attributes.
   */
  boolean mayFillColumns();

  SuspendedSearches suspended();
}
