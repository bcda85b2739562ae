package io.pontoon.node.search.vector;

import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The documents that a search may return.
 *
 * @param filter the matches of the query's filter, or null for all documents
 * @param visible whether a document counts at all
 * @param exact whether to compare with every candidate even if the field has a graph
 * @param share the approximate share of all documents that are visible
 */
@NullMarked
public record Candidates(
    @Nullable RoaringBitmap filter, IntPredicate visible, boolean exact, double share) {
  public static final Candidates ALL = new Candidates(null, document -> true, false);

  /** Creates the candidates of a search that sees nearly all documents. */
  public Candidates(@Nullable RoaringBitmap filter, IntPredicate visible, boolean exact) {
    this(filter, visible, exact, 1);
  }

  boolean contains(int document) {
    return document >= 0 && (filter == null || filter.contains(document)) && visible.test(document);
  }
}
