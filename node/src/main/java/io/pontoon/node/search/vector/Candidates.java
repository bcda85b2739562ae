package io.pontoon.node.search.vector;

import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The documents that a search may return.
 *
 * @param filter the matches of the query's filter, or null for all documents
 * @param visible whether a document counts at all; it should reject few
 * @param exact whether to compare with every candidate even if the field has a graph
 */
@NullMarked
public record Candidates(@Nullable RoaringBitmap filter, IntPredicate visible, boolean exact) {
  public static final Candidates ALL = new Candidates(null, document -> true, false);

  boolean contains(int document) {
    return document >= 0 && (filter == null || filter.contains(document)) && visible.test(document);
  }
}
