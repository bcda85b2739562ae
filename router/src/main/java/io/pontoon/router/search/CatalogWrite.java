package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.CatalogLog;
import io.pontoon.common.search.catalog.CatalogPatch;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How one change of the catalog is stored at the cluster's version, and sent to the groups.
 *
 * @param catalog the changed catalog
 * @param calls the commands that change the key
 * @param difference brings a group's copy up to date; null if groups need a complete copy
 * @param concernsGroups whether the groups' copies change at all
 */
@NullMarked
record CatalogWrite(
    SearchCatalog catalog,
    List<Call> calls,
    @Nullable Difference difference,
    boolean concernsGroups) {
  record Call(CommandSpec spec, Args args) {}

  /** An internal command that replies 0 if the group has another copy than it expects. */
  @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
  record Difference(CommandSpec spec, byte[] content) {}

  /** Builds the write. {@code next} has its new revision and the edits that have led to it. */
  static CatalogWrite of(SearchContext context, SearchCatalog before, SearchCatalog next) {
    CommandTable table = context.table;
    if (context.catalog.isLogged(before)) {
      return logged(table, before, next, context.randomness.nextLong());
    }
    SearchCatalog stored = next.withoutLog();
    if (!context.hasFeatures()) {
      return new CatalogWrite(stored, List.of(set(table, next.encode())), null, true);
    }
    byte[] patch = CatalogPatch.between(before.encoded(), next.encoded());
    return new CatalogWrite(
        stored,
        List.of(new Call(table.internal("search_patch"), SearchCall.keyAnd(patch))),
        new Difference(table.internal("search_patch_copy"), patch),
        true);
  }

  private static CatalogWrite logged(
      CommandTable table, SearchCatalog before, SearchCatalog next, long random) {
    boolean concernsGroups = !next.forGroups().hasSameContent(before.forGroups());
    byte[] record = CatalogLog.record(before, next, random);
    // A flush removes the appended records but must keep the settings, so a change of the settings
    // rewrites the entire value.
    if (!next.settings().equals(before.settings()) || !CatalogLog.hasRoom(next, record)) {
      byte[] value = CatalogLog.compacted(next, random);
      return new CatalogWrite(
          SearchCatalog.decode(value), List.of(set(table, value)), null, concernsGroups);
    }
    return new CatalogWrite(
        CatalogLog.appended(next, record),
        List.of(
            setRange(table, before.log().end(), record),
            setRange(table, 0, ByteBuffer.allocate(Long.BYTES).putLong(next.revision()).array())),
        new Difference(table.internal("search_append_copy"), record),
        concernsGroups);
  }

  private static Call set(CommandTable table, byte[] value) {
    return new Call(table.find("set"), SearchCall.keyAnd(value));
  }

  private static Call setRange(CommandTable table, int offset, byte[] bytes) {
    return new Call(
        table.find("setrange"),
        SearchCall.keyAnd(SearchCall.bytes(Integer.toString(offset)), bytes));
  }

  /**
   * Merges this write with an earlier write of the same transaction. The groups then get a complete
   * copy of the catalog instead of a difference.
   */
  CatalogWrite after(CatalogWrite earlier) {
    return new CatalogWrite(catalog, calls, null, concernsGroups || earlier.concernsGroups);
  }
}
