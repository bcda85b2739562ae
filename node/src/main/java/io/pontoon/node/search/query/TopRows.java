package io.pontoon.node.search.query;

import io.pontoon.common.search.result.Row;
import io.pontoon.node.search.index.DocumentTable;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The best documents so far in the order of {@link Row#order}: a binary heap with the worst at its
 * root, which is sorted in place at the end.
 */
@NullMarked
final class TopRows {
  private static final int BYTES_OF_ROW = 20;
  private static final int BYTES_OF_TEXT = 48;

  private final DocumentTable table;
  private final int capacity;
  private final boolean descending;
  private final boolean reversesTies;

  /** Each array has one spare element at {@link #size}, which holds the row being offered. */
  private int[] documents = new int[16];

  private double[] numbers = new double[16];
  private @Nullable String[] texts = new String[16];
  private int size;
  private int sorted;
  private long textBytes;

  TopRows(DocumentTable table, int capacity, boolean descending, boolean reversesTies) {
    this.reversesTies = reversesTies;
    this.table = table;
    this.capacity = capacity;
    this.descending = descending;
  }

  /** Returns the units of work. The capacity must not be 0. */
  int offer(int document, double number, @Nullable String text) {
    if (size == documents.length) {
      int length = (int) Math.min(2L * size, capacity + 1L);
      documents = Arrays.copyOf(documents, length);
      numbers = Arrays.copyOf(numbers, length);
      texts = Arrays.copyOf(texts, length);
    }
    documents[size] = document;
    numbers[size] = number;
    texts[size] = text;
    if (size < capacity) {
      textBytes += bytesOf(text);
      for (int at = size++; at > 0 && isWorse(at, (at - 1) / 2); at = (at - 1) / 2) {
        swap(at, (at - 1) / 2);
      }
    } else if (isWorse(0, size)) {
      textBytes += bytesOf(text) - bytesOf(texts[0]);
      swap(0, size);
      sink(size);
    } else {
      return 3;
    }
    return unitsOfSift();
  }

  /** Moves the worst unsorted row to its final place, and returns the units of work. */
  int sortOne() {
    sorted++;
    swap(0, size - sorted);
    sink(size - sorted);
    return unitsOfSift();
  }

  boolean isSorted() {
    return sorted == size;
  }

  /** Whether the heap is full. The row at index 0 is then the worst, until sorting begins. */
  boolean isFull() {
    return size == capacity;
  }

  int size() {
    return size;
  }

  int document(int index) {
    return documents[index];
  }

  double number(int index) {
    return numbers[index];
  }

  @Nullable String text(int index) {
    return texts[index];
  }

  long bytes() {
    return (long) BYTES_OF_ROW * size + textBytes;
  }

  private int unitsOfSift() {
    return 10 * (Integer.SIZE - Integer.numberOfLeadingZeros(size));
  }

  private void sink(int end) {
    int at = 0;
    while (2 * at + 1 < end) {
      int child = 2 * at + 1;
      child += child + 1 < end && isWorse(child + 1, child) ? 1 : 0;
      if (!isWorse(child, at)) {
        return;
      }
      swap(at, child);
      at = child;
    }
  }

  private boolean isWorse(int one, int other) {
    int order = Row.compare(numbers[one], numbers[other], descending);
    order = order != 0 ? order : Row.compare(texts[one], texts[other], descending);
    if (order != 0) {
      return order > 0;
    }
    int byKey = table.compareKeys(documents[one], documents[other]);
    return reversesTies ? byKey < 0 : byKey > 0;
  }

  private void swap(int one, int other) {
    int document = documents[one];
    double number = numbers[one];
    String text = texts[one];
    documents[one] = documents[other];
    numbers[one] = numbers[other];
    texts[one] = texts[other];
    documents[other] = document;
    numbers[other] = number;
    texts[other] = text;
  }

  private static long bytesOf(@Nullable String text) {
    return text == null ? 0 : BYTES_OF_TEXT + text.length();
  }
}
