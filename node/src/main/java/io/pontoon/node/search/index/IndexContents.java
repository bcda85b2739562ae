package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.expression.Condition;
import io.pontoon.common.search.result.IndexDetails;
import io.pontoon.common.search.result.IndexFigures;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.search.document.DocumentReader;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.json.path.PathRules;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.TableMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** All structures of one index, and the updates that keep them consistent. Not thread-safe. */
@NullMarked
public final class IndexContents implements AutoCloseable {
  private static final int UNITS_OF_DOCUMENT = 60;

  /** The bytes of heap that analyzing one byte of text takes, if the words are short. */
  private static final int HEAP_OF_BYTE = 16;

  private final IndexDefinition definition;
  private final @Nullable Condition filter;
  private final DocumentReader reader;
  private final TableMemory memory = new TableMemory();
  private final WordForms forms = new WordForms();
  private final DocumentTable documents;
  private final Deadlines deadlines = new Deadlines(memory);
  private final TextIndex text = new TextIndex(memory);
  private final Composites composites = new Composites(memory);
  private final Stems stems;
  private final @Nullable SortTexts payloads;
  private final List<FieldIndex> fields;
  private final List<Field> textFields;
  private final TextFingerprints fingerprints;
  private final Map<String, VectorIndex> vectors = new LinkedHashMap<>();

  /** What remains of the update in progress, in order. */
  private final Deque<Work> todo = new ArrayDeque<>(0);

  private long updateBytes;
  private boolean hasSeenChinese;
  private long changes;
  private final Map<String, IndexDetails.OfField> failedFields = new TreeMap<>();
  private long failures;
  private String lastError = "";
  private String lastErrorKey = "";

  /** Throws a {@link SearchException} if a JSONPath or the filter is invalid. */
  public IndexContents(IndexDefinition definition) {
    this.definition = definition;
    filter = definition.filter() == null ? null : Condition.parse(definition.filter());
    reader = new DocumentReader(definition, PathRules.REDIS_8, ParsedDocument::tooLarge);
    if (definition.json()) {
      definition.fields().forEach(this::checkPath);
      Stream.of(definition.languageField(), definition.scoreField(), definition.payloadField())
          .filter(Objects::nonNull)
          .forEach(reader::path);
    }
    payloads = definition.payloadField() == null ? null : new SortTexts(memory, false);
    stems = new Stems(memory, definition, text.terms(), forms);
    documents = new DocumentTable(memory, definition.prefixes());
    fields = definition.fields().stream().map(field -> new FieldIndex(memory, field)).toList();
    textFields =
        definition.fields().stream()
            .filter(field -> field.type() == FieldType.TEXT && !field.has(Field.Flag.NOINDEX))
            .toList();
    fingerprints = new TextFingerprints(memory, textFields);
    definition
        .fields()
        .forEach(field -> vectors.compute(field.name(), (_, _) -> field(field).vectors()));
  }

  private void checkPath(Field field) {
    try {
      reader.path(field.identifier());
    } catch (SearchException e) {
      if (!definition.has(IndexDefinition.Option._STRICT_ARRAYS)) {
        // The index was defined with Redis 7.4 behavior, so parse again to throw the error text of
        // release 0.5.0.
        reader.parse(field.identifier(), PathRules.REDIS_7);
      }
      throw new SearchException(
          "Invalid JSONPath '%s' in attribute '%s' in index '%s'"
              .formatted(
                  SearchException.excerpt(field.identifier()), field.name(), definition.name()));
    }
  }

  /** A document's payload, if it has one of this length. */
  public @Nullable String payload(int document, int length) {
    return payloads == null || payloads.length(document) != length ? null : payloads.get(document);
  }

  public IndexDefinition definition() {
    return definition;
  }

  public DocumentTable documents() {
    return documents;
  }

  public Deadlines deadlines() {
    return deadlines;
  }

  public Composites composites() {
    return composites;
  }

  public TextIndex text() {
    return text;
  }

  public FieldIndex field(Field field) {
    return fields.get(field.number());
  }

  /**
   * Returns the tags of a field, or the words of all text fields if the field is null. The result
   * is null if none are indexed.
   */
  public @Nullable Terms terms(@Nullable Field tagField) {
    return tagField == null ? text.terms() : field(tagField).tags();
  }

  /** The text fields whose words are indexed. */
  public List<Field> textFields() {
    return textFields;
  }

  /** The indexes of the vector fields, by name. */
  public Map<String, VectorIndex> vectors() {
    return vectors;
  }

  /** A counter that increases with every update and removal. */
  public long changes() {
    return changes;
  }

  /** Makes the index agree with a key's entry at once, and returns the units of work. */
  public long update(byte[] key, int place, Keyspace keyspace, long entry, long now) {
    Budget whole = new Budget(Long.MAX_VALUE);
    beginUpdate(key, place, keyspace, entry, now, whole);
    continueUpdate(whole);
    return Long.MAX_VALUE - whole.left();
  }

  /** Copies what the index needs of an entry, so that the rest of the update reads no key. */
  public void beginUpdate(
      byte[] key, int place, Keyspace keyspace, long entry, long now, Budget budget) {
    if (isUpdating()) {
      throw new IllegalStateException("the update before is not complete");
    }
    int source = DocumentTable.sourceOf(place);
    StoredDocument stored = reader.open(keyspace, entry, now, ParsedDocument.BYTES_MAX);
    ParsedDocument parsed = stored == null ? null : parse(key, source, stored);
    budget.spend(UNITS_OF_DOCUMENT + fields.size() + reader.takeWork());
    if (stored == null || parsed == null) {
      beginRemoval(documents.find(key, source));
      return;
    }
    budget.spend(parsed.shapeWork());
    if (parsed.language() == Language.CHINESE && !hasSeenChinese) {
      hasSeenChinese = true;
      reader.announceLongWork(); // The first use in a process loads ICU's dictionaries.
    }
    updateBytes = HEAP_OF_BYTE * (ParsedDocument.BYTES_MAX - reader.bytesLeft());
    changes++;
    if (documents.size() == 0) {
      memory.seed(keyspace.hash(key, 0, key.length));
    }
    int document = documents.find(key, source);
    if (document == Dictionary.ABSENT) {
      document = documents.add(key, place);
      fit();
    } else if (document >= documents.denseEnd()) {
      document = renumber(document, key, place);
    }
    documents.update(document, place, parsed.score());
    long lastsUntil = stored.lastsUntil();
    deadlines.set(
        document,
        lastsUntil,
        lastsUntil != Long.MAX_VALUE && lastsUntil != keyspace.expiry().expireAt(entry));
    int target = document;
    if (isUpdating()) {
      todo.add(Work.once(() -> write(target, parsed)));
    } else {
      write(target, parsed);
    }
  }

  /**
   * Moves a document to the lowest free ID, so that the columns can shrink. It begins the removal
   * of the old ID, and returns the new ID.
   */
  private int renumber(int document, byte[] key, int place) {
    int lower = documents.add(key, place);
    vectors.values().forEach(index -> index.renumber(document, lower));
    long heap = updateBytes;
    beginRemoval(document);
    updateBytes = heap;
    return lower;
  }

  /** Continues the update in progress until it is complete or the budget is spent. */
  public void continueUpdate(Budget budget) {
    while (isUpdating() && !budget.isSpent()) {
      Work work = todo.pop();
      if (!work.step(budget)) {
        todo.push(work);
      }
    }
  }

  /** Whether an update is incomplete; no query may read the index then. */
  public boolean isUpdating() {
    return !todo.isEmpty();
  }

  /** The approximate heap that the update in progress holds. */
  public long updateBytes() {
    return isUpdating() ? updateBytes : 0;
  }

  /** Begins an update that removes a document, unless it is {@link Dictionary#ABSENT}. */
  public void beginRemoval(int document) {
    if (document == Dictionary.ABSENT) {
      return;
    }
    changes++;
    updateBytes = 0;
    write(document, new ParsedDocument(List.of(), definition.language(), 0, List.of()));
    todo.add(
        Work.once(() -> {
          deadlines.set(document, Long.MAX_VALUE, false);
          documents.remove(document);
          fit();
        }));
  }

  /** A field's first value: a Double if the field is numeric, otherwise as the document has it. */
  public static @Nullable Object first(StoredDocument stored, Field field) {
    Object value = stored.first(field.identifier());
    if (value instanceof String string && field.type() == FieldType.NUMERIC) {
      double number = ByteStrings.number(string);
      return Double.isNaN(number) ? null : number;
    }
    return value;
  }

  public long bytes() {
    return memory.bytes() + vectorBytes();
  }

  public IndexFigures figures() {
    return new IndexFigures(
        documents.size(),
        text.terms().size(),
        records(),
        memory.bytes(),
        vectorBytes(),
        failures,
        lastError,
        lastErrorKey,
        details());
  }

  private IndexDetails details() {
    IndexDetails details = new IndexDetails(new TreeMap<>(), new TreeMap<>(failedFields));
    details.bytes().put(IndexDetails.DOCUMENTS, documents.rowBytes());
    details.bytes().put(IndexDetails.KEYS, documents.keyBytes());
    details.bytes().put(IndexDetails.OFFSETS, text.recordBytes());
    details.bytes().put(IndexDetails.WORDS, text.terms().textBytes());
    fields.forEach(field -> field.addBytes(details.bytes()));
    vectors.forEach((name, index) ->
        details
            .fields()
            .merge(
                name,
                new IndexDetails.OfField(index.bytes(), 0, "", ""),
                IndexDetails.OfField::plus));
    return details;
  }

  private void blame(Field field, byte[] key, SearchException cause) {
    String name = SearchException.excerpt(ByteStrings.of(key));
    failedFields.merge(
        field.name(),
        new IndexDetails.OfField(0, 1, cause.reply(), name),
        IndexDetails.OfField::plus);
  }

  public Compactor compactor() {
    return memory.compactor();
  }

  /** Returns some idle memory to the system; returns whether there is more. */
  public boolean tidy() {
    return memory.cells().tidy();
  }

  /** Frees a part of the memory; returns true when all is free. */
  public boolean closeStep() {
    changes++;
    todo.clear();
    if (!vectors.isEmpty()) {
      if (vectors.values().iterator().next().closeStep()) {
        vectors.remove(vectors.keySet().iterator().next());
      }
      return false;
    }
    return memory.closeStep();
  }

  @Override
  public void close() {
    boolean closed = false;
    while (!closed) {
      closed = closeStep();
    }
  }

  /** Returns null for a document that the filter rejects, or that cannot be indexed. */
  private @Nullable ParsedDocument parse(byte[] key, int source, StoredDocument stored) {
    try {
      boolean wanted = filter == null || filter.test(name -> property(name, key, stored));
      return wanted
          ? ParsedDocument.of(definition, stored, (field, e) -> blame(field, key, e))
          : null;
    } catch (SearchException e) {
      failures++;
      documents.sources().failed(source);
      lastError = e.reply();
      lastErrorKey = SearchException.excerpt(ByteStrings.of(key));
      return null;
    }
  }

  private @Nullable Object property(String name, byte[] key, StoredDocument stored) {
    Field field = definition.field(name);
    if (field != null) {
      return first(stored, field);
    }
    return name.equals("__key") ? ByteStrings.of(key) : stored.first(name);
  }

  private void write(int document, ParsedDocument parsed) {
    composites.update(document, todo);
    if (payloads != null) {
      payloads.set(document, parsed.payload());
    }
    for (Field field : definition.fields()) {
      field(field).set(document, parsed.of(field), todo);
    }
    if (!textFields.isEmpty() && fingerprints.changes(document, parsed)) {
      int before = text.length(document);
      Occurrences occurrences =
          new Occurrences(definition, text.terms(), forms, stems, parsed.language());
      textFields.forEach(field -> todo.add(occurrences.add(field, parsed.of(field).read)));
      todo.add(Work.once(() -> text.set(document, occurrences, todo)));
      todo.add(Work.once(stems::fit));
      int source = documents.source(document);
      todo.add(
          Work.once(() -> documents.sources().addLength(source, text.length(document) - before)));
    }
  }

  private void fit() {
    int end = documents.end();
    deadlines.fit(end);
    text.fit(end);
    fingerprints.fit(end);
    if (payloads != null) {
      payloads.fit(end);
    }
    fields.forEach(field -> field.fit(end));
  }

  private long records() {
    return text.terms().records() + fields.stream().mapToLong(FieldIndex::records).sum();
  }

  private long vectorBytes() {
    long bytes = 0;
    for (VectorIndex index : vectors.values()) {
      bytes += index.bytes();
    }
    return bytes;
  }
}
