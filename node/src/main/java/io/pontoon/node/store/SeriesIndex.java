package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.series.Label;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.TypeIndex;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.Postings;
import io.pontoon.node.store.table.TableMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Finds time series by their labels.
 *
 * <p>After its first {@link Pages#HEAD} bytes, a series' value has the length of its links and the
 * number and length of its labels in native order, and then the labels.
 */
@NullMarked
public final class SeriesIndex implements TypeIndex {
  public static final int LINKS_LENGTH = Pages.HEAD;
  public static final int LABEL_COUNT = LINKS_LENGTH + Integer.BYTES;
  public static final int LABELS_LENGTH = LABEL_COUNT + Integer.BYTES;
  public static final int LABELS = LABELS_LENGTH + Integer.BYTES;

  /**
   * The bytes of table overhead for one key, or for one label that no other series has, excluding
   * its text.
   */
  private static final int ROW_BYTES = 64;

  /**
   * The cost of indexing, in steps per label byte. Indexing a short label takes about as long as
   * adding a few elements to a collection.
   */
  private static final int STEPS_OF_LABEL_BYTE = 16;

  private final Effort effort;
  private final TableMemory memory = new TableMemory();
  private final Dictionary keys = new Dictionary(memory, Long.BYTES);
  private final Dictionary terms = new Dictionary(memory, Postings.ROW_BYTES);
  private final Postings postings = new Postings(memory);

  /**
   * For each key, a copy of the value's bytes from offset {@link #LINKS_LENGTH} on. The copy shows
   * the labels as they were when the key was indexed.
   */
  private final Column indexed = memory.cellColumn();

  private int linked;

  SeriesIndex(long seed, Effort effort) {
    this.effort = effort;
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

  @Override
  public boolean hasLinks() {
    return linked > 0;
  }

  @Override
  public int linkedKeys(int access) {
    int term = linked == 0 ? Dictionary.ABSENT : terms.find(termOfLinked(access));
    return term == Dictionary.ABSENT ? 0 : postings.size(term);
  }

  /**
   * Indexes a written series. A value that arrives in pieces is indexed once its labels are
   * complete.
   */
  @Override
  public void written(long cell, int from, int count) {
    if (from + count < LABELS) {
      return;
    }
    int end = LABELS + NativeMemory.getInt(Cell.valueAt(cell) + LABELS_LENGTH);
    if (from >= end || from + count < end) {
      return;
    }
    byte[] key = key(cell);
    byte[] content = content(cell);
    int id = keys.find(key);
    if (id == Dictionary.ABSENT || !Arrays.equals(content, memory.load(indexed.get(id)))) {
      remove(cell);
      if (end > LABELS || isOfLinked(content)) {
        add(key, content);
      }
    }
  }

  private static byte[] content(long cell) {
    int end = LABELS + NativeMemory.getInt(Cell.valueAt(cell) + LABELS_LENGTH);
    byte[] content = new byte[end - LINKS_LENGTH];
    NativeMemory.copyOut(Cell.valueAt(cell) + LINKS_LENGTH, content, 0, content.length);
    return content;
  }

  @Override
  public boolean describes(long cell) {
    byte[] content = content(cell);
    int id = keys.find(key(cell));
    return id == Dictionary.ABSENT
        ? content.length == LABELS - LINKS_LENGTH && !isOfLinked(content)
        : Arrays.equals(content, memory.load(indexed.get(id)));
  }

  private void add(byte[] key, byte[] content) {
    int id = keys.add(key);
    indexed.fit(keys.end());
    indexed.set(id, memory.store(content));
    linked += isOfLinked(content) ? 1 : 0;
    for (byte[] text : termsOf(key, content)) {
      int term = terms.find(text);
      if (term == Dictionary.ABSENT) {
        term = terms.add(text);
        postings.fit(terms.end());
      }
      postings.add(term, id);
    }
  }

  @Override
  public void remove(long cell) {
    byte[] key = key(cell);
    int id = keys.find(key);
    if (id == Dictionary.ABSENT) {
      return;
    }
    byte[] content = memory.load(indexed.get(id));
    linked -= isOfLinked(content) ? 1 : 0;
    for (byte[] text : termsOf(key, content)) {
      int term = terms.find(text);
      postings.remove(term, id);
      if (postings.size(term) == 0) {
        terms.remove(term);
        postings.fit(terms.end());
      }
    }
    memory.cells().free(indexed.get(id));
    indexed.set(id, 0);
    keys.remove(id);
    indexed.fit(keys.end());
  }

  private Set<byte[]> termsOf(byte[] key, byte[] content) {
    effort.spend((long) STEPS_OF_LABEL_BYTE * content.length);
    Set<byte[]> all = new TreeSet<>(Arrays::compare);
    Label.decode(Arrays.copyOfRange(content, LABELS - LINKS_LENGTH, content.length))
        .forEach(label -> all.add(term(label)));
    if (isOfLinked(content)) {
      all.add(termOfLinked(KeyHashes.accessByName(new CRC32C(), key, 0, key.length, true)));
    }
    return all;
  }

  private static boolean isOfLinked(byte[] content) {
    return ByteBuffer.wrap(content).getInt() != 0;
  }

  private static byte[] term(Label label) {
    return (label.name() + '=' + label.value()).getBytes(ISO_8859_1);
  }

  /**
   * The index term that lists the series that have compaction links and whose key has the hash in
   * {@code access}. The term has an empty label name, so no query filter can match it.
   */
  private static byte[] termOfLinked(int access) {
    return term(new Label("", Integer.toHexString(access | KeyHashes.WRITE)));
  }

  private static byte[] key(long cell) {
    byte[] key = new byte[Cell.keyLength(cell)];
    NativeMemory.copyOut(Cell.keyAt(cell), key, 0, key.length);
    return key;
  }

  /**
   * Estimates a series' index memory. Its labels are stored twice: as terms, and as a copy that
   * finds those terms when the series changes.
   */
  @Override
  public long estimatedBytes(long cell) {
    long value = Cell.valueAt(cell);
    long count =
        NativeMemory.getInt(value + LABEL_COUNT)
            + (long) Integer.signum(NativeMemory.getInt(value + LINKS_LENGTH));
    long texts = Cell.keyLength(cell) + 2L * NativeMemory.getInt(value + LABELS_LENGTH);
    return count == 0 ? 0 : (count + 1) * ROW_BYTES + texts;
  }

  @Override
  public long bytes() {
    return memory.bytes();
  }

  @Override
  public Compactor compactor() {
    return memory.compactor();
  }

  @Override
  public void close() {
    boolean isFree = false;
    while (!isFree) {
      isFree = memory.closeStep();
    }
  }
}
