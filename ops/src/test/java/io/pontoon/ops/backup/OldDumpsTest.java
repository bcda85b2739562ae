package io.pontoon.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OldDumpsTest {
  private static final Map<String, String> OLD = Map.of("redis-version", "7.4.0");
  private static final String LATER = "2027-03-01T00:00:00Z";

  @TempDir private Path directory;

  /** A dump without options, as releases up to 0.6.0 write it. */
  private BackupSummary dump(String time, SearchCatalog catalog) throws IOException {
    Path file = directory.resolve("old.rdb");
    new DumpFile(file, "cluster", Instant.parse(time).toEpochMilli(), 1)
        .save(to -> {
          to.about(RdbWriter.SEARCH_CATALOG, Base64.getEncoder().encodeToString(catalog.encode()));
          return 0;
        });
    return BackupSummary.read(file);
  }

  private static SearchCatalog withIndex(String type, boolean announcesRedis8) {
    List<String> words = List.of("idx", "ON", type, "SCHEMA", "$.a", "AS", "a", "TAG");
    IndexDefinition definition = IndexDefinition.parse(words, Map.of(), announcesRedis8, _ -> {});
    return SearchCatalog.EMPTY.with(new IndexEntry(1, "", definition.words(), List.of(), 0));
  }

  @Test
  void theOldVersionIsRecognizedByTheTimeOrByAnIndex() throws IOException {
    assertEquals(OLD, dump("2026-12-30T13:00:00Z", SearchCatalog.EMPTY).options());
    assertEquals(OLD, dump(LATER, withIndex("JSON", false)).options());
  }

  @Test
  void aDumpThatEitherReleaseCouldHaveWrittenNamesNoVersion() throws IOException {
    assertTrue(dump(LATER, SearchCatalog.EMPTY).lacksVersion());
    assertTrue(dump(LATER, withIndex("HASH", false)).lacksVersion());
    assertTrue(dump(LATER, withIndex("JSON", true)).lacksVersion());
  }
}
