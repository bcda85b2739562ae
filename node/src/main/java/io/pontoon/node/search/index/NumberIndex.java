package io.pontoon.node.search.index;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Bits;
import io.pontoon.node.store.table.CodeColumn;
import io.pontoon.node.store.table.OrderedIds;
import io.pontoon.node.store.table.TableMemory;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The numbers or points of one field, as codes whose unsigned order is that of the values. A column
 * serves wide ranges and sorting, and a tree serves narrow ranges.
 */
@NullMarked
public final class NumberIndex {
  /** The code for a missing value. It sorts before all others. */
  private static final long NONE = 0;

  private final CellArena cells;
  private final OrderedIds ordered;

  /**
   * For each document, its only encoded value. For a document in {@link #several}, it instead
   * refers to a memory cell with a count and the values.
   */
  private final CodeColumn codes;

  private final Bits several;
  private long records;
  private int severalCount;

  NumberIndex(TableMemory memory) {
    cells = memory.cells();
    ordered = new OrderedIds(memory);
    codes = new CodeColumn(memory);
    several = new Bits(memory);
    memory.holdsCells(() -> severalCount == 0 ? 0 : codes.end(), this::relocate);
  }

  private void relocate(int document) {
    if (several.get(document)) {
      codes.set(document, cells.relocate(codes.get(document)));
    }
  }

  /** The code of a number that is not NaN. Positive and negative zero have the same code. */
  public static long code(double number) {
    long bits = Double.doubleToRawLongBits(number + 0.0);
    return bits < 0 ? ~bits : bits | Long.MIN_VALUE;
  }

  /** The pairs of a code and a document. */
  public OrderedIds ordered() {
    return ordered;
  }

  /** A document's first number, or NaN. */
  public double first(int document) {
    long code = codes.get(document);
    if (several.get(document)) {
      code = NativeMemory.getLong(cells.address(code) + Long.BYTES);
    }
    return code == NONE
        ? Double.NaN
        : Double.longBitsToDouble(code < 0 ? code & Long.MAX_VALUE : ~code);
  }

  /** The number of codes that a document has. */
  public int count(int document) {
    long code = codes.get(document);
    if (several.get(document)) {
      return (int) NativeMemory.getLong(cells.address(code));
    }
    return code == NONE ? 0 : 1;
  }

  public boolean anyMatch(int document, LongPredicate test) {
    long code = codes.get(document);
    if (!several.get(document)) {
      return code != NONE && test.test(code);
    }
    long address = cells.address(code);
    for (long i = NativeMemory.getLong(address); i > 0; i--) {
      if (test.test(NativeMemory.getLong(address + i * Long.BYTES))) {
        return true;
      }
    }
    return false;
  }

  /**
   * A bit mask of the documents with several values, among the 64 documents from {@code first} on.
   */
  public long several(int first) {
    return several.word(first >>> 6);
  }

  /**
   * Filters {@code candidates}, a bit mask of the 64 documents from {@code first} on. It keeps
   * those whose only value is from {@code min} to {@code max}, and all that have several values.
   */
  public long select(int first, long candidates, long min, long max) {
    return codes.select(first, candidates, min, max) | (candidates & several(first));
  }

  /** Whether no document has more than one code. */
  public boolean isSingleValued() {
    return severalCount == 0;
  }

  /** See {@link CodeColumn#retain}; the field must be single-valued. */
  public int retain(int[] documents, int count, long min, long max) {
    return codes.retain(documents, count, min, max);
  }

  public long records() {
    return records;
  }

  void fit(int end) {
    codes.fit(end);
    several.fit(end);
  }

  /** Sets a document's codes, and puts the update of the tree at the front of {@code todo}. */
  void set(int document, long[] after, Deque<Work> todo) {
    long[] before = read(document);
    if (Arrays.equals(before, after)) {
      return;
    }
    IntPredicate precedes = other -> other < document;
    todo.push(Work.forEach(after.length, i -> ordered.add(after[i], document, precedes)));
    todo.push(Work.forEach(before.length, i -> ordered.remove(before[i], precedes)));
    records += after.length - before.length;
    if (before.length > 1) {
      cells.free(codes.get(document));
    }
    severalCount += Boolean.compare(after.length > 1, before.length > 1);
    several.set(document, after.length > 1);
    codes.set(document, write(after));
  }

  private long[] read(int document) {
    long code = codes.get(document);
    long[] all = new long[count(document)];
    for (int i = 0; i < all.length; i++) {
      all[i] = all.length == 1 ? code : NativeMemory.getLong(cells.address(code) + 8L * (i + 1));
    }
    return all;
  }

  private long write(long[] all) {
    if (all.length < 2) {
      return all.length == 0 ? NONE : all[0];
    }
    long cell = cells.allocate(8L * (all.length + 1));
    long address = cells.address(cell);
    NativeMemory.putLong(address, all.length);
    for (int i = 0; i < all.length; i++) {
      NativeMemory.putLong(address + 8L * (i + 1), all[i]);
    }
    return cell;
  }
}
