package io.pontoon.node.search.task;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a query may see and use.
 *
 * @param parts the visible sources; documents of all others count as absent
 * @param maxBytes the bound on the query's result
 */
@NullMarked
public record Scope(List<Part> parts, int maxBytes) {
  /**
   * The documents of one replica.
   *
   * @param source the replica's number in the index
   * @param slots documents in other slots count as absent; null for all slots
   * @param now in ms since 1970; keys and fields that have expired by then count as absent
   */
  public record Part(int source, Documents documents, @Nullable BitSet slots, long now) {}
}
