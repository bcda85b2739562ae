package io.pontoon.ops.backup;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Infers the announced Redis version of dumps from before release 0.7.0, which record neither their
 * release nor their options.
 */
@NullMarked
final class OldDumps {
  private static final Instant RELEASE_0_6_0 = Instant.parse("2027-01-02T00:00:00Z");

  private OldDumps() {}

  /**
   * Whether a dump without options comes from a cluster that announced Redis 7.4.0. That is true of
   * every dump from before release 0.6.0. For a later dump, it is true if the dump has search
   * indexes on JSON, and all of them were created while Redis 7.4.0 was announced.
   *
   * @param catalog the dump's encoded search catalog; empty if the dump has none
   */
  static boolean announcedRedis7(long time, String catalog) {
    if (time > 0 && time < RELEASE_0_6_0.toEpochMilli()) {
      return true;
    } else if (catalog.isEmpty()) {
      return false;
    }
    try {
      List<IndexDefinition> onJson =
          SearchCatalog.decode(Base64.getDecoder().decode(catalog)).indexes().stream()
              .map(index -> IndexDefinition.parse(index.words()))
              .filter(IndexDefinition::json)
              .toList();
      return !onJson.isEmpty()
          && onJson.stream().noneMatch(each -> each.has(IndexDefinition.Option._STRICT_ARRAYS));
    } catch (IllegalArgumentException | SearchException damaged) {
      return false; // Reported later, when the indexes are created.
    }
  }
}
