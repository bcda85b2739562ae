package io.pontoon.node.search.task;

import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * What a query may see and use.
 *
 * @param slots documents in other slots count as absent
 * @param now in ms since 1970; keys and fields that have expired by then count as absent
 * @param maxBytes the bound on the query's result
 */
@NullMarked
public record Scope(Documents documents, BitSet slots, long now, int maxBytes) {}
