package io.pontoon.router.search;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps private keyspaces from filling the catalog. Each may take a fraction of the room that is
 * still free, so a few large ones leave room for many small ones.
 */
@NullMarked
final class CatalogShare {
  /** A private keyspace may have this fraction of what is free. */
  private static final int FREE_DIVISOR = 4;

  /** This fraction of the catalog is left to the common keyspace. */
  private static final int RESERVE_DIVISOR = 16;

  private CatalogShare() {}

  /** Returns {@code after}, or throws if a user of this keyspace may not add so much. */
  static SearchCatalog checked(SearchCatalog before, SearchCatalog after, String keyspace) {
    if (keyspace.isEmpty()) {
      return after;
    }
    if (exceeds(before, after, keyspace, index -> 1, SearchCatalog.INDEXES_MAX)) {
      throw new SearchException(
          "ERR this keyspace has its share of the cluster's "
              + SearchCatalog.INDEXES_MAX
              + " indexes; drop one first");
    }
    if (exceeds(before, after, keyspace, index -> index.encode().length, SearchCatalog.BYTES_MAX)) {
      throw new SearchException(
          "ERR this keyspace would exceed its share of the 4 MiB for definitions and aliases of"
              + " indexes; drop some first");
    }
    return after;
  }

  private static boolean exceeds(
      SearchCatalog before,
      SearchCatalog after,
      String keyspace,
      ToLongFunction<IndexEntry> size,
      long max) {
    long own = sum(after, keyspace, size);
    long free = max - after.indexes().stream().mapToLong(size).sum();
    return own > sum(before, keyspace, size)
        && (own > free / FREE_DIVISOR || free < max / RESERVE_DIVISOR);
  }

  private static long sum(SearchCatalog catalog, String keyspace, ToLongFunction<IndexEntry> size) {
    return catalog.indexes().stream()
        .filter(index -> index.keyspace().equals(keyspace))
        .mapToLong(size)
        .sum();
  }
}
