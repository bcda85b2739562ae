package io.pontoon.router.search;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.catalog.IndexEntry;
import org.jspecify.annotations.NullMarked;

/** An index of the catalog with its parsed definition. */
@NullMarked
public record KnownIndex(IndexEntry entry, IndexDefinition definition) {}
