package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The decoded value of the {@link SearchKey}. Immutable.
 *
 * @param settings the options that FT.CONFIG has set
 * @param lists the dictionaries, synonyms and expiry times. They are encoded after the indexes, so
 *     a flush drops them too
 * @param log describes the stored value that the catalog was read from
 * @param edits the changes of indexes and lists since the catalog was read
 */
@NullMarked
public record SearchCatalog(
    long revision,
    SortedMap<String, String> settings,
    List<IndexEntry> indexes,
    List<WordList> lists,
    CatalogLog log,
    List<CatalogEdit> edits) {
  public static final SearchCatalog EMPTY = new SearchCatalog(0, new TreeMap<>(), List.of());

  public static final int INDEXES_MAX = 1000;

  public static final int DICTIONARIES_MAX = 1000;

  /** The size limit in bytes of the part of the catalog that every group keeps a copy of. */
  public static final int BYTES_MAX = 4 << 20;

  /**
   * The size limit in bytes of the entire catalog from cluster version 10 on, which must fit into
   * one command.
   */
  public static final int TOTAL_BYTES_MAX = 12 << 20;

  public SearchCatalog(
      long revision, SortedMap<String, String> settings, List<IndexEntry> indexes) {
    this(revision, settings, indexes, List.of());
  }

  SearchCatalog(
      long revision,
      SortedMap<String, String> settings,
      List<IndexEntry> indexes,
      List<WordList> lists) {
    this(revision, settings, List.copyOf(indexes), List.copyOf(lists), CatalogLog.NONE, List.of());
  }

  /** Throws {@link IllegalArgumentException} if the value is damaged. */
  public static SearchCatalog decode(byte[] value) {
    if (value.length < SearchKey.HEADER) {
      return EMPTY;
    }
    int indexesAt = SearchKey.indexesAt(value);
    SortedMap<String, String> settings = new TreeMap<>();
    for (ByteReader from = new ByteReader(value, SearchKey.HEADER, indexesAt); from.hasMore(); ) {
      settings.put(from.nextText(), from.nextText());
    }
    List<IndexEntry> indexes = new ArrayList<>();
    List<WordList> lists = new ArrayList<>();
    ByteReader from = new ByteReader(value, indexesAt, value.length);
    while (from.hasMore() && !CatalogLog.beginsAt(value, from.skip(0))) {
      if (WordList.beginsAt(value, from.skip(0))) {
        lists.add(WordList.read(from));
      } else {
        indexes.add(IndexEntry.read(from));
      }
    }
    int start = from.skip(0);
    SearchCatalog base = new SearchCatalog(SearchKey.revision(value), settings, indexes, lists);
    return CatalogLog.replay(base.storedAs(new CatalogLog(start, start, 0)), value, start);
  }

  SearchCatalog storedAs(CatalogLog stored) {
    return new SearchCatalog(revision, settings, indexes, lists, stored, List.of());
  }

  /** This catalog as it is stored below cluster version 10. */
  public SearchCatalog withoutLog() {
    return storedAs(CatalogLog.NONE);
  }

  /** The part of this catalog that groups keep a copy of, from cluster version 10 on. */
  public SearchCatalog forGroups() {
    return new SearchCatalog(
        revision, settings, indexes, lists.stream().filter(WordList::concernsGroups).toList());
  }

  public boolean hasSameContent(SearchCatalog other) {
    return settings.equals(other.settings)
        && indexes.equals(other.indexes)
        && lists.equals(other.lists);
  }

  /** The approximate size of the catalog's encoding. */
  public long bytes() {
    long bytes = 0;
    for (Map.Entry<String, String> each : settings.entrySet()) {
      bytes += 2L + each.getKey().length() + each.getValue().length();
    }
    return bytes
        + indexes.stream().mapToLong(IndexEntry::bytes).sum()
        + lists.stream().mapToLong(WordList::bytes).sum();
  }

  /** Where an index or list is in the encoded value, and where the words of a list begin. */
  record Span(int start, int words, int end) {}

  /**
   * The encoded catalog, and the position of each index and list in it, in order. The map's keys
   * stay the same when the catalog changes.
   */
  @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
  public record Encoded(byte[] bytes, Map<Object, Span> spans) {}

  public byte[] encode() {
    return encoded().bytes();
  }

  public Encoded encoded() {
    ByteWriter to = new ByteWriter((int) bytes() + 1024);
    to.extend(SearchKey.HEADER);
    settings.forEach((name, value) -> {
      to.putText(name);
      to.putText(value);
    });
    ByteBuffer.wrap(to.array()).putLong(revision).putInt(to.length() - SearchKey.HEADER);
    Map<Object, Span> spans = new LinkedHashMap<>();
    for (IndexEntry index : indexes) {
      int start = to.length();
      index.write(to);
      spans.put(index.id(), new Span(start, to.length(), to.length()));
    }
    for (WordList list : lists) {
      int start = to.length();
      list.write(to);
      spans.put(
          list.withWords(SortedWords.EMPTY),
          new Span(start, to.length() - list.words().bytes(), to.length()));
    }
    return new Encoded(to.toBytes(), spans);
  }

  /** The index with this name, or else with this alias. */
  public @Nullable IndexEntry find(String keyspace, String name) {
    IndexEntry named = named(keyspace, name);
    return named != null ? named : aliased(keyspace, name);
  }

  public @Nullable IndexEntry named(String keyspace, String name) {
    return first(index -> index.isNamed(keyspace, name));
  }

  public @Nullable IndexEntry aliased(String keyspace, String alias) {
    return first(index -> index.aliases().contains(alias) && index.keyspace().equals(keyspace));
  }

  public @Nullable IndexEntry byId(long id) {
    return first(index -> index.id() == id);
  }

  private @Nullable IndexEntry first(Predicate<IndexEntry> wanted) {
    for (IndexEntry index : indexes) {
      if (wanted.test(index)) {
        return index;
      }
    }
    return null;
  }

  /** Adds an index, or replaces the one with its name. */
  public SearchCatalog with(IndexEntry index) {
    IndexEntry old = named(index.keyspace(), index.name());
    return edited(
        old == null ? new CatalogEdit.AddIndex(index) : new CatalogEdit.PutIndex(old.id(), index));
  }

  public SearchCatalog without(IndexEntry index) {
    return edited(new CatalogEdit.DropIndex(index.id()));
  }

  /** A copy of the catalog with an index's alias added, or removed if not {@code present}. */
  public SearchCatalog withAlias(IndexEntry index, String alias, boolean present) {
    return edited(new CatalogEdit.Alias(index.id(), alias, present));
  }

  /** A copy of the catalog with these words added to a list, or removed if not {@code present}. */
  public SearchCatalog withWords(WordList list, SortedSet<String> words, boolean present) {
    return edited(new CatalogEdit.Words(list.withWords(SortedWords.of(words)), present));
  }

  private SearchCatalog edited(CatalogEdit edit) {
    List<IndexEntry> newIndexes = new ArrayList<>(indexes);
    List<WordList> newLists = new ArrayList<>(lists);
    edit.apply(newIndexes, newLists);
    return new SearchCatalog(
        revision,
        settings,
        List.copyOf(newIndexes),
        List.copyOf(newLists),
        log,
        Stream.concat(edits.stream(), Stream.of(edit)).toList());
  }

  /** When a TEMPORARY index expires, in Unix ms; {@link Long#MAX_VALUE} for a permanent one. */
  public long expiresAt(IndexEntry index) {
    return stored(expiry(index, SortedWords.EMPTY))
        .words()
        .after("")
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  public SearchCatalog withExpiry(IndexEntry index, long unixMillis) {
    return edited(new CatalogEdit.PutList(expiry(index, new SortedWords(unixMillis + "\0"))));
  }

  /** The TEMPORARY indexes that expire before this time. */
  public List<IndexEntry> expiredAt(long unixMillis) {
    return lists.stream()
        .filter(list ->
            list.kind() == WordList.Kind.EXPIRY
                && list.words().after("").anyMatch(time -> Long.parseLong(time) < unixMillis))
        .flatMap(list -> Stream.ofNullable(named(list.keyspace(), list.name())))
        .toList();
  }

  private static WordList expiry(IndexEntry index, SortedWords time) {
    return new WordList(WordList.Kind.EXPIRY, index.keyspace(), index.name(), time);
  }

  /** The dictionary with this name, or an empty one if it does not exist. */
  public WordList dictionary(String keyspace, String name) {
    return stored(new WordList(WordList.Kind.DICTIONARY, keyspace, name, SortedWords.EMPTY));
  }

  public WordList synonyms(IndexEntry index) {
    return stored(
        new WordList(WordList.Kind.SYNONYMS, index.keyspace(), index.name(), SortedWords.EMPTY));
  }

  private WordList stored(WordList empty) {
    return empty.storedIn(lists);
  }

  public SearchCatalog withSetting(String name, String value) {
    SortedMap<String, String> changed = new TreeMap<>(settings);
    changed.put(name, value);
    return new SearchCatalog(revision, changed, indexes, lists, log, edits);
  }

  /**
   * A copy of the catalog with the next revision, which is at least the current Unix time in ms.
   * This matters if the catalog is lost with its group and created anew. The new catalog then still
   * has a higher revision than the old copies that other groups hold, and replaces them.
   */
  public SearchCatalog next(long unixMillis) {
    return new SearchCatalog(
        Math.max(revision + 1, unixMillis), settings, indexes, lists, log, edits);
  }
}
