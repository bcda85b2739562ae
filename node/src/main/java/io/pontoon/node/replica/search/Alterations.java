package io.pontoon.node.replica.search;

import io.pontoon.common.resp.Args;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.node.search.SearchIndex;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether the index from before an {@code FT.ALTER} answers a query instead of the new one.
 */
@NullMarked
final class Alterations {
  /**
   * After FT.ALTER, queries wait until the new index has read this many bytes of existing keys. A
   * small index is complete by then, so its queries use the new schema immediately.
   */
  private static final long AWAITED_BYTES = 128 << 10;

  /**
   * Queries do not wait for an altered index above this size, because its backfill cannot end
   * within {@link #AWAITED_BYTES}.
   */
  private static final long SMALL_INDEX_BYTES = 32 * AWAITED_BYTES;

  private Alterations() {}

  /** Whether {@code later} is the earlier definition with additional fields. */
  static boolean extendsSchema(IndexEntry later, IndexEntry earlier) {
    return later.keyspace().equals(earlier.keyspace())
        && later.name().equals(earlier.name())
        && IndexDefinition.parse(later.words())
            .extendsSchemaOf(IndexDefinition.parse(earlier.words()));
  }

  /**
   * Whether the backfill of an altered index skips a key. It does if FT.ALTER had SKIPINITIALSCAN
   * and the previous index does not have the key either.
   */
  static boolean skips(Feed feed, String key, int slot) {
    Feed old = feed.predecessor;
    return old != null
        && feed.index().definition().has(IndexDefinition.Option._ALTERED_WITHOUT_SCAN)
        && !old.index().hasFailed()
        && !old.isScanning()
        && !old.awaitsTransaction()
        && !feed.owner().isIndexing(slot)
        && !old.dirty().contains(key)
        && !old.contains(key);
  }

  /**
   * Chooses the feed that answers a query: this one, or the one from before FT.ALTER. {@code args}
   * are the arguments of the query's first step.
   */
  static Feed answering(Feed feed, Args args) {
    Feed old = feed.predecessor;
    if (old == null || feed.isReady()) {
      return feed;
    }
    long backfilled = feed.owner().lane().backfilledBytes() - feed.backfilledBefore;
    if (backfilled < AWAITED_BYTES && !feed.isPaused() && isSmall(old.index().index())) {
      return feed;
    }
    List<Field> fields = feed.index().definition().fields();
    List<Field> added = fields.subList(old.index().definition().fields().size(), fields.size());
    return mayNameAny(Words.of(args, QueryStep.WORDS), added) ? feed : old;
  }

  private static boolean isSmall(SearchIndex index) {
    return index.size() <= AWAITED_BYTES / Feed.KEY_BYTES && index.bytes() <= SMALL_INDEX_BYTES;
  }

  /**
   * Guesses whether a query names any of these fields. A false positive only makes the query wait,
   * so the query is not fully parsed.
   */
  private static boolean mayNameAny(List<String> words, List<Field> fields) {
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i).replace("\\", "");
      if (fields.stream().anyMatch(field -> mayName(word, field.name().replace("\\", "")))) {
        return true;
      }
      if (word.equalsIgnoreCase("PARAMS")
          && i + 1 < words.size()
          && words.get(i + 1).matches("[0-9]{1,6}")) {
        i += 1 + Integer.parseInt(words.get(i + 1));
      }
    }
    return false;
  }

  private static boolean mayName(String word, String name) {
    return word.equals(name)
        || (word.contains(name)
            && Pattern.compile("[@|]\\s*+" + Pattern.quote(name) + "(?!\\w)").matcher(word).find());
  }
}
