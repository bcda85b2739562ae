package io.pontoon.node.replica.search;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that an index has yet to read, oldest first. Each has a position, so a query can wait
 * for those that were marked before it while others keep coming.
 */
@NullMarked
final class DirtyKeys {
  private static final int KEY_HEAP = 104;

  private final LinkedHashSet<String> queue = new LinkedHashSet<>();

  /** Taken while a transaction had changed them in place; they return to the queue at its end. */
  private final LinkedHashSet<String> held = new LinkedHashSet<>();

  /** As {@link #held}, but indexed with their uncommitted values for that transaction's query. */
  private final LinkedHashSet<String> uncommitted = new LinkedHashSet<>();

  private long marked;
  private long bytes;

  void mark(String key) {
    marked += add(queue, key) ? 1 : 0;
  }

  private boolean add(Set<String> to, String key) {
    boolean isNew = to.add(key);
    bytes += isNew ? KEY_HEAP + key.length() : 0;
    return isNew;
  }

  private String removeFirst(SequencedSet<String> from) {
    String key = from.removeFirst();
    bytes -= KEY_HEAP + key.length();
    return key;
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

  String take() {
    return removeFirst(queue);
  }

  void hold(String key) {
    add(held, key);
  }

  void indexedUncommitted(String key) {
    add(uncommitted, key);
  }

  boolean hasHeld() {
    return !held.isEmpty();
  }

  boolean hasUncommitted() {
    return !uncommitted.isEmpty();
  }

  /** Returns the held keys to the queue; {@code all}: also those that were indexed. */
  void release(boolean all) {
    while (!held.isEmpty()) {
      mark(removeFirst(held));
    }
    while (all && !uncommitted.isEmpty()) {
      mark(removeFirst(uncommitted));
    }
  }

  /** Whether the key may differ from what the index has read. */
  boolean contains(String key) {
    return queue.contains(key) || held.contains(key);
  }

  long heapBytes() {
    return bytes;
  }
}
