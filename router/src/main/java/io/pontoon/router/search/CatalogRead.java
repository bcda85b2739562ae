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

  static void run(SearchCatalog known, Reader reader, Consumer<SearchCatalog> then) {
    CatalogLog log = known.log();
    if (!log.hasRecords()) {
      readWhole(reader, then);
      return;
    }
    reader.execute(
        "getrange",
        SearchCall.keyAnd(
            SearchCall.bytes(Integer.toString(log.tagOffset())),
            SearchCall.bytes(Integer.toString(log.start() + CatalogLog.BYTES_MAX))),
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
