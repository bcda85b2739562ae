package io.pontoon.node.search.index;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/**
 * The words of all text fields. Postings hold only documents. Frequencies, fields and positions are
 * in one record for each document, which also lists the terms for its removal.
 *
 * <p>A record has a header; the sorted IDs of its terms; each term's frequency and the end of its
 * occurrences; and the occurrences as varints of a position's distance and a field's number.
 */
@NullMarked
public final class TextIndex {
  public static final int ABSENT = -1;

  private static final int LENGTH = 4;
  private static final int MAX_FREQUENCY = 8;
  private static final int HEADER = 12;

  private final CellArena cells;
  private final Terms terms;
  private final Column records;
  private long recordBytes;

  /** Receives the occurrences of a term in order, until it returns false. */
  @FunctionalInterface
  public interface OccurrenceVisitor {
    boolean visit(int position, int field);
  }

  TextIndex(TableMemory memory) {
    cells = memory.cells();
    records = memory.cellColumn();
    terms = new Terms(memory, true, document -> termsOf(records.get(document)));
  }

  public Terms terms() {
    return terms;
  }

  public int length(int document) {
    return header(document, LENGTH);
  }

  public int maxFrequency(int document) {
    return header(document, MAX_FREQUENCY);
  }

  /** The index of a term in a document's record, or {@link #ABSENT}. */
  public int find(int document, int term) {
    long cell = records.get(document);
    if (cell == 0) {
      return ABSENT;
    }
    long record = cells.address(cell);
    int low = 0;
    int high = NativeMemory.getInt(record);
    while (low < high) {
      int middle = (low + high) >>> 1;
      int found = NativeMemory.getInt(record + HEADER + 4L * middle);
      if (found == term) {
        return middle;
      }
      low = found < term ? middle + 1 : low;
      high = found < term ? high : middle;
    }
    return ABSENT;
  }

  /** The weighted frequency of the term with this index in a document's record. */
  public int frequency(int document, int index) {
    return NativeMemory.getInt(detail(cells.address(records.get(document)), index));
  }

  /** Visits the occurrences of the term with this index; returns false if the visitor did. */
  public boolean visit(int document, int index, OccurrenceVisitor visitor) {
    long record = cells.address(records.get(document));
    long first = detail(record, NativeMemory.getInt(record));
    long at = first + (index == 0 ? 0 : NativeMemory.getInt(detail(record, index - 1) + 4));
    long end = first + NativeMemory.getInt(detail(record, index) + 4);
    int position = 0;
    boolean isField = false;
    while (at < end) {
      int value = 0;
      int next = 0x80;
      for (int shift = 0; next >= 0x80; shift += 7) {
        next = NativeMemory.getByte(at++);
        value |= (next & 0x7f) << shift;
      }
      if (isField && !visitor.visit(position, value)) {
        return false;
      }
      position += isField ? 0 : value;
      isField = !isField;
    }
    return true;
  }

  long recordBytes() {
    return recordBytes;
  }

  void fit(int end) {
    records.fit(end);
  }

  /** Puts the work that stores a document's occurrences at the front of {@code todo}. */
  void set(int document, Occurrences occurrences, Deque<Work> todo) {
    Encoding encoding = new Encoding(occurrences);
    todo.push(Work.once(() -> todo.push(replace(document, encoding))));
    todo.push(encoding);
    todo.push(occurrences::sort);
  }

  private Work replace(int document, Encoding encoding) {
    long cell = encoding.count == 0 ? 0 : write(encoding);
    int[] before = termsOf(records.get(document));

    if (before.length > 0) {
      recordBytes -= cells.capacity(records.get(document));
      cells.free(records.get(document));
    }
    recordBytes += cell == 0 ? 0 : cells.capacity(cell);
    records.set(document, cell);
    return terms.replace(document, before, termsOf(cell));
  }

  /** Encodes sorted occurrences. An entry has a term, its frequency and the end of its varints. */
  private static final class Encoding implements Work {
    final Occurrences occurrences;
    final ByteWriter varints = new ByteWriter(256);
    int[] entries = new int[3 * 32];
    int count;
    private int at;

    Encoding(Occurrences occurrences) {
      this.occurrences = occurrences;
    }

    @Override
    public boolean step(Budget budget) {
      for (; at < occurrences.count() && !budget.isSpent(); at++) {
        boolean isFirst = at == 0 || occurrences.term(at) != occurrences.term(at - 1);
        if (isFirst) {
          entries = 3 * count < entries.length ? entries : Arrays.copyOf(entries, 6 * count);
          entries[3 * count++] = occurrences.term(at);
        }
        varints.putVarint(occurrences.position(at) - (isFirst ? 0 : occurrences.position(at - 1)));
        varints.putVarint(occurrences.field(at));
        long frequency = (long) entries[3 * count - 2] + occurrences.weight(at);
        entries[3 * count - 2] = (int) Math.min(frequency, Integer.MAX_VALUE);
        entries[3 * count - 1] = varints.length();
        budget.spend(4);
      }
      return at == occurrences.count();
    }
  }

  private long write(Encoding encoding) {
    int count = encoding.count;
    int[] entries = encoding.entries;
    ByteWriter varints = encoding.varints;
    long cell = cells.allocate(HEADER + 12L * count + varints.length());
    long record = cells.address(cell);
    NativeMemory.putInt(record, count);
    int maxFrequency = 0;
    for (int i = 0; i < count; i++) {
      NativeMemory.putInt(record + HEADER + 4L * i, entries[3 * i]);
      NativeMemory.putInt(detail(record, i), entries[3 * i + 1]);
      NativeMemory.putInt(detail(record, i) + 4, entries[3 * i + 2]);
      maxFrequency = Math.max(maxFrequency, entries[3 * i + 1]);
    }
    NativeMemory.putInt(record + LENGTH, encoding.occurrences.length());
    NativeMemory.putInt(record + MAX_FREQUENCY, maxFrequency);
    NativeMemory.copyIn(varints.array(), 0, detail(record, count), varints.length());
    return cell;
  }

  private int[] termsOf(long cell) {
    if (cell == 0) {
      return new int[0];
    }
    long record = cells.address(cell);
    int[] ids = new int[NativeMemory.getInt(record)];
    Arrays.setAll(ids, i -> NativeMemory.getInt(record + HEADER + 4L * i));
    return ids;
  }

  private int header(int document, int offset) {
    long cell = records.get(document);
    return cell == 0 ? 0 : NativeMemory.getInt(cells.address(cell) + offset);
  }

  private static long detail(long record, int index) {
    return record + HEADER + 4L * NativeMemory.getInt(record) + 8L * index;
  }
}
