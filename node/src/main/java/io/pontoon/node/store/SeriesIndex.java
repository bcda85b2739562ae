package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.series.Label;
import io.pontoon.node.search.table.Column;
import io.pontoon.node.search.table.Dictionary;
import io.pontoon.node.search.table.Postings;
import io.pontoon.node.search.table.TableMemory;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Finds time series by their labels, with the tables of search's tag index. It follows every change
 * of a cell at once, including an undo, so a transaction sees its own series. It is not stored.
 *
 * <p>Behind {@link Pages#HEAD}, a series' value has the lengths of its links and of its labels in
 * native order, and then the labels.
 */
@NullMarked
public final class SeriesIndex {
  public static final int LINKS_LENGTH = Pages.HEAD;
  public static final int LABELS_LENGTH = LINKS_LENGTH + Integer.BYTES;
  public static final int LABELS = LABELS_LENGTH + Integer.BYTES;

  private final TableMemory memory = new TableMemory();
  private final Dictionary keys = new Dictionary(memory, Long.BYTES);
  private final Dictionary terms = new Dictionary(memory, Postings.ROW_BYTES);
  private final Postings postings = new Postings(memory);

  /** By key: the bytes from {@link #LINKS_LENGTH} on, as they were indexed. */
  private final Column indexed = memory.longs();

  private int linked;

  SeriesIndex(long seed) {
    memory.seed(seed);
  }

  /** How many series have this label. */
  public int count(Label label) {
    int term = terms.find(term(label));
    return term == Dictionary.ABSENT ? 0 : postings.size(term);
  }

  /** Visits the stored names of the series with this label, including expired and hidden ones. */
  public void forEach(Label label, Consumer<byte[]> visitor) {
    int[] ids = new int[count(label)];
    if (ids.length > 0) {
      postings.read(terms.find(term(label)), 0, ids);
    }
    Arrays.stream(ids).mapToObj(keys::string).forEach(visitor);
  }

  /** Whether a series with compaction links has the name of this {@link KeyHashes} access. */
  public boolean hasLinks(int access) {
    return linked > 0 && terms.find(termOfLinked(access)) != Dictionary.ABSENT;
  }

  /**
   * Some bytes of a series were written. A value that arrives in pieces counts once it has its
   * labels.
   */
  void written(long cell, int from, int count) {
    if (from + count < LABELS) {
      return;
    }
    int end = LABELS + NativeMemory.getInt(Cell.valueAt(cell) + LABELS_LENGTH);
    if (from >= end || from + count < end) {
      return;
    }
    byte[] key = key(cell);
    byte[] content = new byte[end - LINKS_LENGTH];
    NativeMemory.copyOut(Cell.valueAt(cell) + LINKS_LENGTH, content, 0, content.length);
    int id = keys.find(key);
    if (id == Dictionary.ABSENT || !Arrays.equals(content, memory.load(indexed.get(id)))) {
      remove(cell);
      if (end > LABELS || hasLinks(content)) {
        add(key, content);
      }
    }
  }

  private void add(byte[] key, byte[] content) {
    int id = keys.add(key);
    indexed.fit(keys.end());
    indexed.set(id, memory.store(content));
    linked += hasLinks(content) ? 1 : 0;
    for (byte[] text : termsOf(key, content)) {
      int term = terms.find(text);
      if (term == Dictionary.ABSENT) {
        term = terms.add(text);
        postings.fit(terms.end());
      }
      postings.add(term, id);
    }
  }

  void remove(long cell) {
    byte[] key = key(cell);
    int id = keys.find(key);
    if (id == Dictionary.ABSENT) {
      return;
    }
    byte[] content = memory.load(indexed.get(id));
    linked -= hasLinks(content) ? 1 : 0;
    for (byte[] text : termsOf(key, content)) {
      int term = terms.find(text);
      postings.remove(term, id);
      if (postings.size(term) == 0) {
        terms.remove(term);
        postings.fit(terms.end());
      }
    }
    memory.cells().free(indexed.get(id));
    keys.remove(id);
    indexed.fit(keys.end());
  }

  private static Set<byte[]> termsOf(byte[] key, byte[] content) {
    Set<byte[]> all = new TreeSet<>(Arrays::compare);
    Label.decode(Arrays.copyOfRange(content, LABELS - LINKS_LENGTH, content.length))
        .forEach(label -> all.add(term(label)));
    if (hasLinks(content)) {
      all.add(termOfLinked(KeyHashes.accessByName(new CRC32C(), key, 0, key.length, true)));
    }
    return all;
  }

  private static boolean hasLinks(byte[] content) {
    return ByteBuffer.wrap(content).getInt() != 0;
  }

  private static byte[] term(Label label) {
    return (label.name() + '=' + label.value()).getBytes(ISO_8859_1);
  }

  /** No filter can ask for this term, because the name in it is empty. */
  private static byte[] termOfLinked(int access) {
    return term(new Label("", Integer.toHexString(access | KeyHashes.WRITE)));
  }

  private static byte[] key(long cell) {
    byte[] key = new byte[Cell.keyLength(cell)];
    NativeMemory.copyOut(Cell.keyAt(cell), key, 0, key.length);
    return key;
  }

  long bytes() {
    return memory.bytes();
  }

  void close() {
    boolean isFree = false;
    while (!isFree) {
      isFree = memory.closeStep();
    }
  }
}
