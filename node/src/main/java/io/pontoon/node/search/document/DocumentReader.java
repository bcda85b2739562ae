package io.pontoon.node.search.document;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.json.JsonDocument;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.path.PathRules;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.Slice;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens documents one at a time, and bounds and counts what is read from each. */
@NullMarked
public final class DocumentReader {
  private static final long STEPS_MAX = 5_000_000;

  /**
   * The amount of work from which the lane warns its peers before it reads a document, because
   * reading cannot be interrupted.
   */
  private static final long ANNOUNCED_FROM = 100_000;

  private static final int LANE_STEPS_OF_STEP = 50;
  private static final int UNITS_OF_STEP = 5;
  private static final int UNITS_OF_VALUE = 15;
  private static final int BYTES_OF_UNIT = 16;

  /** The heap overhead of a string. */
  private static final int VALUE_OVERHEAD = 48;

  private final IndexDefinition definition;
  private final PathRules rules;
  private final Supplier<SearchException> tooLarge;
  private final JsonBudget budget = new JsonBudget(this::charge, Long.MAX_VALUE);
  private final Map<String, JsonPath> paths = new LinkedHashMap<>();
  private @Nullable Effort effort;
  private long steps;
  private long work;
  private long bytesLeft;

  public DocumentReader(
      IndexDefinition definition, PathRules rules, Supplier<SearchException> tooLarge) {
    this.rules = rules;
    this.definition = definition;
    this.tooLarge = tooLarge;
  }

  /**
   * Opens the document in a keyspace entry. Returns null if the entry is absent, or is not of the
   * index's type (hash or JSON).
   */
  public @Nullable StoredDocument open(Keyspace keyspace, long entry, long now, long maxBytes) {
    boolean json = definition.json();
    if (entry == Keyspace.ABSENT
        || keyspace.type(entry) != (json ? ValueType.JSON : ValueType.HASH)) {
      return null;
    }
    steps = 0;
    effort = keyspace.effort();
    bytesLeft = maxBytes;
    work += 2 * UNITS_OF_VALUE;
    long expireAt = keyspace.expiry().expireAt(entry);
    long lastsUntil = expireAt == Keyspace.NO_EXPIRY ? Long.MAX_VALUE : expireAt;
    StoredDocument document =
        json
            ? new StoredJson(this, JsonDocument.open(keyspace, entry, budget, 0).root(), lastsUntil)
            : new StoredHash(this, keyspace, entry, keyspace.expiry().expiryTime(now), lastsUntil);
    return new GuardedDocument(document, keyspace, entry);
  }

  /** Parses a JSONPath once for all documents; throws a {@link SearchException} for a bad one. */
  public JsonPath path(String text) {
    JsonPath path = paths.get(text);
    if (path == null) {
      path = parse(text, isOfSchema(text) ? PathRules.REDIS_8 : rules);
      paths.put(text, path);
    }
    return path;
  }

  /** Parses a JSONPath under these rules; throws a {@link SearchException} for a bad one. */
  public JsonPath parse(String text, PathRules by) {
    try {
      // Unlike the JSON commands, Redis's query engine reads "$city" as "$.city".
      String full = text.matches("(?s)\\$[^.\\[].*") ? "$." + text.substring(1) : text;
      return JsonPath.parse(Slice.of(ByteStrings.bytes(full)), budget, by);
    } catch (JsonException e) {
      throw new SearchException(
          "Invalid JSONPath '" + SearchException.excerpt(text) + "': " + e.reply());
    }
  }

  /**
   * Whether a path is in the schema. A query must parse such a path by the same rules as the index
   * did, whichever Redis version the cluster announces.
   */
  private boolean isOfSchema(String path) {
    return definition.fields().stream().anyMatch(field -> field.identifier().equals(path));
  }

  /** Tells the lane's peers that the open document may keep it busy for a while. */
  public void announceLongWork() {
    if (effort != null) {
      effort.announce(STEPS_MAX * LANE_STEPS_OF_STEP);
    }
  }

  /** How much more may be read of the document that was opened last. */
  public long bytesLeft() {
    return bytesLeft;
  }

  /** Returns the units of work since the last call. */
  public long takeWork() {
    // The document is already read, so reset its step count: settling must not hit the limit.
    steps = 0;
    budget.settle();
    long units = work;
    work = 0;
    return units;
  }

  /** Counts a value that is about to be copied to the heap. */
  void reserve(long bytes) {
    work += UNITS_OF_VALUE + bytes / BYTES_OF_UNIT;
    bytesLeft -= VALUE_OVERHEAD + bytes;
    if (bytesLeft < 0) {
      throw tooLarge.get();
    }
  }

  void countWork(long units) {
    work += units;
  }

  private void charge(long more) {
    if (steps < ANNOUNCED_FROM && steps + more >= ANNOUNCED_FROM) {
      announceLongWork();
    }
    steps += more;
    work += more * UNITS_OF_STEP;
    if (steps > STEPS_MAX) {
      steps = 0;
      throw new SearchException(
          "The JSONPaths visit more than "
              + STEPS_MAX
              + " values of a document; use narrower ones");
    }
  }

  boolean hasStrictArrays() {
    return definition.has(IndexDefinition.Option._STRICT_ARRAYS);
  }
}
