package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The decoded value of the {@link SearchKey}. Immutable.
 *
 * @param settings the options that FT.CONFIG has set
 */
@NullMarked
public record SearchCatalog(
    long revision, SortedMap<String, String> settings, List<IndexEntry> indexes) {
  public static final SearchCatalog EMPTY = new SearchCatalog(0, new TreeMap<>(), List.of());

  public static final int INDEXES_MAX = 1000;

  /** Every group and every router loop keeps a copy. */
  public static final int BYTES_MAX = 4 << 20;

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
    for (ByteReader from = new ByteReader(value, indexesAt, value.length); from.hasMore(); ) {
      indexes.add(IndexEntry.read(from));
    }
    return new SearchCatalog(SearchKey.revision(value), settings, List.copyOf(indexes));
  }

  public byte[] encode() {
    ByteWriter to = new ByteWriter(1024);
    to.extend(SearchKey.HEADER);
    settings.forEach(
        (name, value) -> {
          to.putText(name);
          to.putText(value);
        });
    ByteBuffer.wrap(to.array()).putLong(revision).putInt(to.length() - SearchKey.HEADER);
    indexes.forEach(index -> index.write(to));
    return to.toBytes();
  }

  /** The index with this name, or else with this alias. */
  public @Nullable IndexEntry find(String keyspace, String name) {
    IndexEntry named = named(keyspace, name);
    return named != null ? named : aliased(keyspace, name);
  }

  public @Nullable IndexEntry named(String keyspace, String name) {
    return first(index -> index.name().equals(name) && index.keyspace().equals(keyspace));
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
    List<IndexEntry> changed = new ArrayList<>(indexes);
    IndexEntry old = named(index.keyspace(), index.name());
    if (old == null) {
      changed.add(index);
    } else {
      changed.set(changed.indexOf(old), index);
    }
    return new SearchCatalog(revision, settings, List.copyOf(changed));
  }

  public SearchCatalog without(IndexEntry index) {
    return new SearchCatalog(
        revision, settings, indexes.stream().filter(each -> each.id() != index.id()).toList());
  }

  public SearchCatalog withSetting(String name, String value) {
    SortedMap<String, String> changed = new TreeMap<>(settings);
    changed.put(name, value);
    return new SearchCatalog(revision, changed, indexes);
  }

  /**
   * The same content with the next revision. That is at least the Unix time, so it also supersedes
   * the copies of a catalog that was lost with its group.
   */
  public SearchCatalog next(long unixMillis) {
    return new SearchCatalog(Math.max(revision + 1, unixMillis), settings, indexes);
  }
}
