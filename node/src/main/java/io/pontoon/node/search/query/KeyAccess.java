package io.pontoon.node.search.query;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Query;
import io.pontoon.node.search.document.DocumentReader;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Documents;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.json.path.PathRules;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the keys of a query's matches, which may have changed since they were indexed. */
@NullMarked
final class KeyAccess {
  private static final int UNITS_OF_LOOKUP = 30;
  private static final int UNITS_OF_INDEX = 5000;

  private final IndexContents contents;
  private final Query query;
  private final Scope scope;

  private final DocumentReader reader;

  /** The key that was read last, and its replica. */
  private byte @Nullable [] lastKey;

  private Scope.Part lastPart;

  KeyAccess(IndexContents contents, Query query, Scope scope) {
    this.contents = contents;
    this.query = query;
    this.scope = scope;
    lastPart = scope.parts().getFirst();

    reader =
        new DocumentReader(
            query.definition(),
            query.repliesAsRedis8() ? PathRules.REDIS_8 : PathRules.REDIS_7,
            () -> SearchException.tooLarge(scope.maxBytes()));
  }

  boolean isHeld(byte[] key) {
    return partOf(key).documents().state(key) == Documents.State.HELD;
  }

  boolean hasChanged(byte[] key) {
    return partOf(key).documents().state(key) != Documents.State.INDEXED;
  }

  /**
   * Whether a changed key still meets the query's condition. If so, {@code visitor} receives an
   * index with only that key, as document 0, and the query's matches in it.
   */
  boolean stillMatches(
      int document,
      byte[] key,
      Matches matches,
      Budget budget,
      BiConsumer<IndexContents, Matches> visitor) {
    // An index of this one key gives the answer that the real one will give after its update.
    try (IndexContents single = new IndexContents(query.definition())) {
      Scope.Part part = partOf(key);
      Documents keys = part.documents();
      int place = contents.documents().place(document);
      budget.spend(single.update(key, place, keys.keyspace(), keys.find(key), part.now()));
      Matches again = new Matches(single, query, matches.statistics(), scope);
      Budget whole = new Budget(Long.MAX_VALUE);
      boolean found = single.documents().size() == 1 && again.prepare(whole) && again.contains(0);
      if (found) {
        visitor.accept(single, again);
      }

      budget.spend(UNITS_OF_INDEX + (Long.MAX_VALUE - whole.left()));
      return found;
    }
  }

  /**
   * Opens a key's current value; null if it is gone. {@code usedBytes} is subtracted from the limit
   * on the bytes that may be read.
   */
  @Nullable StoredDocument open(byte[] key, long usedBytes) {
    Scope.Part part = partOf(key);
    Documents keys = part.documents();
    return reader.open(keys.keyspace(), keys.find(key), part.now(), scope.maxBytes() - usedBytes);
  }

  /** The replica that has the key of a match. */
  private Scope.Part partOf(byte[] key) {
    if (scope.parts().size() > 1 && !Arrays.equals(key, lastKey)) {
      int document = contents.documents().find(key, each -> partWith(each) != null);
      lastPart = Objects.requireNonNull(partWith(document));
      lastKey = key;
    }
    return lastPart;
  }

  private Scope.@Nullable Part partWith(int document) {
    int source = contents.documents().source(document);
    for (Scope.Part part : scope.parts()) {
      if (part.source() == source) {
        BitSet slots = part.slots();
        return slots == null || slots.get(contents.documents().slot(document)) ? part : null;
      }
    }
    return null;
  }

  /** Charges the reads since the last call. */
  void charge(Budget budget) {
    budget.spend(UNITS_OF_LOOKUP + reader.takeWork());
  }

  /** The hash field or JSONPath that a name in a query refers to; null if there can be none. */
  @Nullable String path(String nameOrPath) {
    Field field = query.definition().field(nameOrPath);
    if (field != null) {
      return field.identifier();
    }
    return query.definition().json() && !nameOrPath.startsWith("$") ? null : nameOrPath;
  }

  /** Whether FT.AGGREGATE hides a hash field. Release 0.5.0 hides the payload only in FT.SEARCH. */
  boolean hidesInAggregations(String hashField) {
    return query.repliesAsRedis8() && query.hides(hashField);
  }

  /** Whether JSON values are returned as the arrays of all matches of their paths. */
  boolean returnsArrays() {
    return query.loadsArrays();
  }
}
