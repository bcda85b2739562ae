package io.pontoon.router.search;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.WordList;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps private keyspaces from filling the catalog. Each may take a fraction of the room that is
 * still free, so a few large ones leave room for many small ones.
 */
@NullMarked
final class CatalogShare {
  /** A private keyspace may use the catalog's free space divided by this number. */
  private static final int FREE_DIVISOR = 4;

  /** The catalog's capacity divided by this number is reserved for the common keyspace. */
  private static final int RESERVE_DIVISOR = 16;

  private CatalogShare() {}

  /**
   * Returns {@code after}, the changed catalog. Throws if the change makes a private keyspace
   * exceed its share of the catalog.
   */
  static SearchCatalog checked(SearchCatalog before, SearchCatalog after, String keyspace) {
    if (keyspace.isEmpty()) {
      return after;
    }
    if (exceeds(before, after, keyspace, CatalogShare::indexes, SearchCatalog.INDEXES_MAX)) {
      throw new SearchException(
          "ERR this keyspace has its share of the cluster's "
              + SearchCatalog.INDEXES_MAX
              + " indexes; drop one first");
    }
    if (exceeds(
        before, after, keyspace, CatalogShare::dictionaries, SearchCatalog.DICTIONARIES_MAX)) {
      throw new SearchException(
          "ERR this keyspace has its share of the cluster's "
              + SearchCatalog.DICTIONARIES_MAX
              + " dictionaries; empty one first");
    }
    if (exceeds(
        before.forGroups(),
        after.forGroups(),
        keyspace,
        CatalogShare::bytes,
        SearchCatalog.BYTES_MAX)) {
      throw new SearchException(
          "ERR this keyspace would exceed its share of the 4 MiB for definitions and aliases of"
              + " indexes; drop some first");
    }
    return after;
  }

  private static boolean exceeds(
      SearchCatalog before, SearchCatalog after, String keyspace, Size size, long max) {
    long own = size.of(after, keyspace::equals);
    long free = max - size.of(after, _ -> true);
    return own > size.of(before, keyspace::equals)
        && (own > free / FREE_DIVISOR || free < max / RESERVE_DIVISOR);
  }

  /** Measures the size of some keyspaces' entries in a catalog. */
  private interface Size {
    long of(SearchCatalog catalog, Predicate<String> keyspaces);
  }

  private static long indexes(SearchCatalog catalog, Predicate<String> keyspaces) {
    return catalog.indexes().stream().map(IndexEntry::keyspace).filter(keyspaces).count();
  }

  static long dictionaries(SearchCatalog catalog, Predicate<String> keyspaces) {
    return catalog.lists().stream()
        .filter(list -> list.kind() == WordList.Kind.DICTIONARY && keyspaces.test(list.keyspace()))
        .count();
  }

  private static long bytes(SearchCatalog catalog, Predicate<String> keyspaces) {
    return catalog.indexes().stream()
            .filter(index -> keyspaces.test(index.keyspace()))
            .mapToLong(IndexEntry::bytes)
            .sum()
        + catalog.lists().stream()
            .filter(list -> keyspaces.test(list.keyspace()))
            .mapToLong(WordList::bytes)
            .sum();
  }
}
