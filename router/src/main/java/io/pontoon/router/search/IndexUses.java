package io.pontoon.router.search;

import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.query.QueryOptions;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Counts the commands that have used each index through this router. Thread-safe. */
@NullMarked
public final class IndexUses {
  /** The uses of an index, and a bit for each dialect of its queries. */
  record Count(long uses, int dialects) {
    Count plus(Count other) {
      return new Count(uses + other.uses, dialects | other.dialects);
    }

    /** Whether each dialect has been used, under Redis's names. */
    Map<String, Integer> byDialect() {
      Map<String, Integer> used = new TreeMap<>();
      for (int dialect = 1; dialect <= QueryOptions.DIALECT_MAX; dialect++) {
        used.put("dialect_" + dialect, (dialects >> dialect) & 1);
      }
      return used;
    }
  }

  private static final Count NONE = new Count(0, 0);

  private final Map<Long, Count> byIndex = new ConcurrentHashMap<>();
  private final AtomicLong queries = new AtomicLong();

  /** Counts one use. {@code dialect} is 0 for a command without a query. */
  void add(SearchCatalog catalog, long id, int dialect) {
    byIndex.merge(id, new Count(1, 1 << dialect), Count::plus);
    queries.addAndGet(dialect == 0 ? 0 : 1);
    if (byIndex.size() > 2 * SearchCatalog.INDEXES_MAX) {
      byIndex
          .keySet()
          .retainAll(catalog.indexes().stream().map(IndexEntry::id).collect(Collectors.toSet()));
    }
  }

  Count of(long id) {
    return byIndex.getOrDefault(id, NONE);
  }

  /** The fields of {@code INFO search}. */
  public void describe(BiConsumer<String, Object> field) {
    field.accept("search_total_queries_processed", queries.get());
    byIndex.values().stream()
        .reduce(NONE, Count::plus)
        .byDialect()
        .forEach((name, used) -> field.accept("search_" + name, used));
  }
}
