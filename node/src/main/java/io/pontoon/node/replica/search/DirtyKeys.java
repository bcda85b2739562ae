package io.pontoon.node.replica.search;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that an index has yet to read, oldest first. Each has a position, so a query can wait
 * for those that were marked before it while more keys are marked.
 */
@NullMarked
final class DirtyKeys {
  private static final int KEY_HEAP = 128;

  /**
   * The expected effect of indexing a key.
   *
   * @param bytes the work, as the size of a document that takes equally long
   * @param documents 1 if the index gains a document, and -1 if it loses one
   */
  record Cost(int bytes, int documents) {}

  private static final Cost UNKNOWN = new Cost(0, 0);

  private final LinkedHashMap<String, Cost> queue = new LinkedHashMap<>();
  private List<String> unweighed = new ArrayList<>();

  /**
   * Keys that were dequeued while a transaction had changed them in place. They return to the queue
   * when it ends.
   */
  private final LinkedHashSet<String> held = new LinkedHashSet<>();

  /**
   * Like {@link #held}, but these keys were indexed with their uncommitted values, for that
   * transaction's own query.
   */
  private final LinkedHashSet<String> uncommitted = new LinkedHashSet<>();

  private long marked;
  private long heapBytes;
  private long workBytes;
  private int documents;

  void mark(String key) {
    Cost before = queue.put(key, UNKNOWN);
    if (before == null) {
      marked++;
      heapBytes += KEY_HEAP + key.length();
    } else {
      count(before, -1);
    }
    if (before == null || before.bytes > 0) {
      unweighed.add(key);
    }
  }

  /**
   * Estimates the indexing cost of the keys that were marked since the last call. This is separate
   * from marking, which must not read the key.
   */
  void weigh(Function<String, Cost> scale) {
    if (unweighed.isEmpty()) {
      return;
    }
    for (String key : unweighed) {
      queue.computeIfPresent(
          key, (_, known) -> known.bytes > 0 ? known : counted(scale.apply(key)));
    }
    unweighed = new ArrayList<>();
  }

  private Cost counted(Cost cost) {
    count(cost, 1);
    return cost;
  }

  private void count(Cost cost, int sign) {
    workBytes += (long) sign * cost.bytes;
    documents += sign * cost.documents;
  }

  /** The position of the newest key. */
  long marked() {
    return marked;
  }

  boolean isTakenUpTo(long position) {
    return marked - queue.size() >= position;
  }

  int size() {
    return queue.size();
  }

  long workBytes() {
    return workBytes;
  }

  /** By how many documents the index will grow. */
  int documents() {
    return documents;
  }

  String take() {
    Map.Entry<String, Cost> first = Objects.requireNonNull(queue.pollFirstEntry());
    count(first.getValue(), -1);
    heapBytes -= KEY_HEAP + first.getKey().length();
    return first.getKey();
  }

  void hold(String key) {
    heapBytes += held.add(key) ? KEY_HEAP + key.length() : 0;
  }

  void indexedUncommitted(String key) {
    heapBytes += uncommitted.add(key) ? KEY_HEAP + key.length() : 0;
  }

  boolean hasHeld() {
    return !held.isEmpty();
  }

  boolean hasUncommitted() {
    return !uncommitted.isEmpty();
  }

  /**
   * Queues again the keys that were set aside because a transaction had changed them. With {@code
   * all}, it also queues the keys that were indexed with uncommitted values.
   */
  void release(boolean all) {
    requeue(held);
    if (all) {
      requeue(uncommitted);
    }
  }

  private void requeue(SequencedSet<String> keys) {
    while (!keys.isEmpty()) {
      String key = keys.removeFirst();
      heapBytes -= KEY_HEAP + key.length();
      mark(key);
    }
  }

  /** Whether the key may differ from what the index has read. */
  boolean contains(String key) {
    return queue.containsKey(key) || held.contains(key);
  }

  long heapBytes() {
    return heapBytes;
  }
}
