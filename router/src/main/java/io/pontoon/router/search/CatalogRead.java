package io.pontoon.router.search;

import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.CatalogLog;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the current catalog; if possible, only the records that a known one lacks. */
@NullMarked
final class CatalogRead {
  /** Executes a read, and handles its errors. */
  interface Reader {
    void execute(String command, Args args, Consumer<byte[]> then);
  }

  private CatalogRead() {}

  /**
   * Reads the catalog as a transaction sees it. If the transaction has written the catalog, nothing
   * may follow its own record. A trial finds more only if that record has overwritten part of
   * another router's, and then the attempt cannot commit.
   */
  static void run(
      CatalogCache cache, long transaction, Reader reader, Consumer<SearchCatalog> then) {
    SearchCatalog known = cache.expectedBy(transaction);
    CatalogLog log = known.log();
    int last = cache.hasDraft(transaction) ? log.end() - 1 : log.start() + CatalogLog.BYTES_MAX;
    if (!log.hasRecords()) {
      readWhole(reader, then);
      return;
    }
    reader.execute(
        "getrange",
        SearchCall.keyAnd(
            SearchCall.bytes(Integer.toString(log.tagOffset())),
            SearchCall.bytes(Integer.toString(last))),
        reply -> {
          SearchCatalog current = CatalogLog.continued(known, SearchCall.bulk(reply), 0);
          if (current == null) {
            readWhole(reader, then);
          } else {
            then.accept(current);
          }
        });
  }

  private static void readWhole(Reader reader, Consumer<SearchCatalog> then) {
    reader.execute(
        "get",
        SearchCall.keyAnd(),
        reply -> then.accept(SearchCatalog.decode(SearchCall.bulk(reply))));
  }
}
