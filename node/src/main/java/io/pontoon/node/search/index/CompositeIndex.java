package io.pontoon.node.search.index;

import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.OrderedIds;
import io.pontoon.node.store.table.TableMemory;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/**
 * The documents of each tag of one field, in the order of a numeric field. An entry's sort key
 * consists of the tag's ID and the upper bits of the encoded number, so numbers that differ little
 * share a key.
 */
@NullMarked
public final class CompositeIndex {
  /** The limit on tag IDs. Higher ones do not fit into an entry's key. */
  static final int TAGS_MAX = 1 << 24;

  private static final int TAG_BITS = Integer.numberOfTrailingZeros(TAGS_MAX);
  private static final int COMPLETE = Integer.MAX_VALUE;

  private final Terms tags;
  private final NumberIndex numbers;
  private final OrderedIds ordered;

  /** The documents below this ID are in the index, and their updates reach it. */
  private int builtUpTo;

  CompositeIndex(TableMemory memory, Terms tags, NumberIndex numbers) {
    this.tags = tags;
    this.numbers = numbers;
    ordered = new OrderedIds(memory);
  }

  public static long key(int tag, long code) {
    return ((long) tag << (Long.SIZE - TAG_BITS)) | (code >>> TAG_BITS);
  }

  /**
   * The lowest encoded number that has this sort key, or the highest if {@code greatest} is set.
   */
  public static long code(long key, boolean greatest) {
    return (key << TAG_BITS) | (greatest ? TAGS_MAX - 1 : 0);
  }

  public OrderedIds ordered() {
    return ordered;
  }

  boolean isComplete() {
    return builtUpTo == COMPLETE;
  }

  /** Adds further documents; no update may be in progress. */
  void build(int end, Budget budget) {
    while (builtUpTo < end && !budget.isSpent()) {
      for (long key : keys(builtUpTo++)) {
        add(key, builtUpTo - 1);
        budget.spend(Work.RECORD);
      }
      budget.spend(2);
    }
    builtUpTo = builtUpTo < end ? builtUpTo : COMPLETE;
  }

  /** Call this before a document's fields change, and do the work that it returns afterwards. */
  Work update(int document, Deque<Work> todo) {
    long[] before = keys(document);
    return Work.once(() -> {
      long[] after = keys(document);
      if (!Arrays.equals(before, after)) {
        todo.push(Work.forEach(after.length, i -> add(after[i], document)));
        todo.push(
            Work.forEach(before.length, i -> ordered.remove(before[i], other -> other < document)));
      }
    });
  }

  private void add(long key, int document) {
    ordered.add(key, document, other -> other < document);
  }

  private long[] keys(int document) {
    if (document >= builtUpTo || numbers.count(document) == 0) {
      return new long[0];
    }
    long code = NumberIndex.code(numbers.first(document));
    int[] own = tags.of(document);
    long[] keys = new long[own.length];
    Arrays.setAll(keys, i -> key(own[i], code));
    return keys;
  }
}
