package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * One change of the indexes or word lists of a {@link SearchCatalog}, as the {@link CatalogLog}
 * stores it. Editing a missing index or list changes nothing, and is not an error. Groups apply the
 * same edits to their copies of the catalog, and those copies lack some word lists.
 */
@NullMarked
public sealed interface CatalogEdit {
  // These codes are stored.
  int PUT_INDEX = 1;
  int DROP_INDEX = 2;
  int ALIAS = 3;
  int PUT_LIST = 4;
  int WORDS = 5;
  int ADD_INDEX = 6;

  /** Changes the lists of a catalog that is being built. */
  void apply(List<IndexEntry> indexes, List<WordList> lists);

  void write(ByteWriter to);

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  static CatalogEdit read(ByteReader from) {
    return switch (from.nextByte()) {
      case PUT_INDEX -> new PutIndex(from.nextLong(), IndexEntry.read(from));
      case ADD_INDEX -> new AddIndex(IndexEntry.read(from));
      case DROP_INDEX -> new DropIndex(from.nextLong());
      case ALIAS -> new Alias(from.nextLong(), from.nextText(), from.nextByte() != 0);
      case PUT_LIST -> new PutList(WordList.read(from));
      case WORDS -> new Words(WordList.read(from), from.nextByte() != 0);
      default -> throw new IllegalArgumentException("an unknown change of the search catalog");
    };
  }

  /** Adds an index with a new name. */
  record AddIndex(IndexEntry index) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      indexes.add(index);
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(ADD_INDEX);
      index.write(to);
    }
  }

  /** Replaces the index with this ID. */
  record PutIndex(long id, IndexEntry index) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      indexes.replaceAll(each -> each.id() == id ? index : each);
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(PUT_INDEX);
      to.putLong(id);
      index.write(to);
    }
  }

  /** Removes an index with its synonyms and its expiry. */
  record DropIndex(long id) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      for (IndexEntry index : indexes) {
        if (index.id() == id) {
          lists.removeIf(list ->
              list.kind() != WordList.Kind.DICTIONARY
                  && index.isNamed(list.keyspace(), list.name()));
        }
      }
      indexes.removeIf(index -> index.id() == id);
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(DROP_INDEX);
      to.putLong(id);
    }
  }

  /** Adds an alias to an index, or removes it. */
  record Alias(long id, String alias, boolean present) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      indexes.replaceAll(index -> index.id() == id ? index.withAlias(alias, present) : index);
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(ALIAS);
      to.putLong(id);
      to.putText(alias);
      to.putByte(present ? 1 : 0);
    }
  }

  /** Adds or replaces a list, or removes it if it has no words. */
  record PutList(WordList list) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      if (lists.stream().noneMatch(list::isNamedLike)) {
        lists.add(list);
      }
      lists.replaceAll(each -> each.isNamedLike(list) ? list : each);
      lists.removeIf(each -> each.words().isEmpty());
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(PUT_LIST);
      list.write(to);
    }
  }

  /** Adds words to the list with the same name, or removes them. */
  record Words(WordList words, boolean present) implements CatalogEdit {
    @Override
    public void apply(List<IndexEntry> indexes, List<WordList> lists) {
      WordList old = words.storedIn(lists);
      TreeSet<String> sorted = new TreeSet<>(words.words().after("").toList());
      new PutList(old.withWords(old.words().with(sorted, present))).apply(indexes, lists);
    }

    @Override
    public void write(ByteWriter to) {
      to.putByte(WORDS);
      words.write(to);
      to.putByte(present ? 1 : 0);
    }
  }
}
