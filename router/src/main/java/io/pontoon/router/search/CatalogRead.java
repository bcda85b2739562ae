package io.pontoon.router.search;

import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.CatalogLog;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.router.cluster.reply.Failure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the current catalog; if possible, only the records that a known one lacks. */
@NullMarked
final class CatalogRead {
  /** Executes a read, and handles its errors. */
  interface Reader {
    void execute(String command, Args args, Consumer<byte[]> then);
  }

  /** Other routers' changes have spoiled each attempt, or the stored value is really damaged. */
  static final Failure UNREADABLE =
      Failure.of("BUSY no consistent search catalog could be read; not executed, try again");

  private CatalogRead() {}

  /**
   * Reads the catalog.
   *
   * @param damaged runs if the value cannot be decoded. A transaction must then begin again: its
   *     trial has repeated its own write over a part of another router's newer record, so this
   *     attempt cannot commit anyway
   */
  static void run(
      SearchCatalog known, Reader reader, Consumer<SearchCatalog> then, Runnable damaged) {
    CatalogLog log = known.log();
    if (!log.hasRecords()) {
      readWhole(reader, then, damaged);
      return;
    }
    reader.execute(
        "getrange",
        SearchCall.keyAnd(
            SearchCall.bytes(Integer.toString(log.tagOffset())),
            SearchCall.bytes(Integer.toString(log.start() + CatalogLog.BYTES_MAX))),
        reply -> {
          SearchCatalog current;
          try {
            current = CatalogLog.continued(known, SearchCall.bulk(reply), 0);
          } catch (IllegalArgumentException _) {
            damaged.run();
            return;
          }
          if (current == null) {
            readWhole(reader, then, damaged);
          } else {
            then.accept(current);
          }
        });
  }

  private static void readWhole(Reader reader, Consumer<SearchCatalog> then, Runnable damaged) {
    reader.execute(
        "get",
        SearchCall.keyAnd(),
        reply -> {
          SearchCatalog current;
          try {
            current = SearchCatalog.decode(SearchCall.bulk(reply));
          } catch (IllegalArgumentException _) {
            damaged.run();
            return;
          }
          then.accept(current);
        });
  }
}
