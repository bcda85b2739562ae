package io.pontoon.router.message;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which clients of one loop may have cached which keys. The groups tell the loop of every changed
 * key, so the table need not be replicated, and is right wherever a key's slot and its leader are.
 * As in Redis, a key is the same in all databases.
 */
public final class TrackingTable {
  /** Heap for a tracked key of a client beside its bytes, about. */
  private static final int OVERHEAD = 256;

  /** A client with tracking on. Its methods must not change the table. */
  public interface Tracker {
    /** Whether it wants to hear nothing of what the client with this id has written. */
    boolean ignores(long writer);

    /** These keys may have changed. */
    void invalidate(List<String> keys);

    /** Any key may have changed. */
    void invalidateAll();

    /** Nothing more will be told. */
    void abandon(String why);
  }

  private final MessageMeters meters;
  private final long bytesMax;

  /** The keys that each has read since it was last told of them. */
  private final Map<Tracker, Set<String>> trackers = new LinkedHashMap<>();

  /** The same by key, the oldest first. */
  private final LinkedHashMap<String, Set<Tracker>> readers = new LinkedHashMap<>();

  private final Map<String, Prefix> prefixes = new TreeMap<>();
  private long bytes;
  private long keysMax;

  /** The transaction that has last flushed a group. */
  private long flushedBy;

  /** Who tracks a prefix; {@code changed}: the keys of this tick, with their only writer or 0 */
  private record Prefix(Set<Tracker> trackers, Map<String, Long> changed) {}

  TrackingTable(MessageMeters meters, long bytesMax) {
    this.meters = meters;
    this.bytesMax = bytesMax;
  }

  /** Sets {@code tracking-table-max-keys}; 0: only memory is bounded. */
  void keysMax(long most) {
    keysMax = most;
    shrink();
  }

  boolean isEmpty() {
    return trackers.isEmpty();
  }

  /** Adds a client, or prefixes of all of whose keys it is told. */
  public void add(Tracker tracker, List<String> broadcast) {
    if (trackers.putIfAbsent(tracker, new HashSet<>()) == null) {
      meters.trackers.increment();
    }
    int before = prefixes.size();
    for (String prefix : broadcast) {
      prefixes
          .computeIfAbsent(prefix, none -> new Prefix(new LinkedHashSet<>(), new TreeMap<>()))
          .trackers
          .add(tracker);
    }
    meters.trackedPrefixes.add(prefixes.size() - before);
  }

  /** Forgets a client, and all that it tracks. */
  public void remove(Tracker tracker) {
    if (!trackers.containsKey(tracker)) {
      return;
    }
    List.copyOf(trackers.get(tracker)).forEach(key -> forget(tracker, key));
    trackers.remove(tracker);
    meters.trackers.decrement();
    int before = prefixes.size();
    prefixes
        .values()
        .removeIf(prefix -> prefix.trackers.remove(tracker) && prefix.trackers.isEmpty());
    meters.trackedPrefixes.add(prefixes.size() - before);
  }

  /** A client is about to read a key. */
  public void track(Tracker tracker, String key) {
    Set<String> keys = trackers.get(tracker);
    if (keys != null && keys.add(key)) {
      Set<Tracker> all = readers.computeIfAbsent(key, none -> new LinkedHashSet<>(2));
      meters.trackedKeys.add(all.isEmpty() ? 1 : 0);
      meters.trackedItems.increment();
      all.add(tracker);
      bytes += key.length() + OVERHEAD;
      shrink();
    }
  }

  private void shrink() {
    while (bytes > bytesMax || keysMax > 0 && readers.size() > keysMax) {
      tellReaders(readers.firstEntry().getKey(), 0);
    }
  }

  private void forget(Tracker tracker, String key) {
    trackers.get(tracker).remove(key);
    bytes -= key.length() + OVERHEAD;
    meters.trackedItems.decrement();
    Set<Tracker> all = readers.get(key);
    all.remove(tracker);
    if (all.isEmpty()) {
      readers.remove(key);
      meters.trackedKeys.decrement();
    }
  }

  /** A key has changed; {@code writer}: the id of a client of this loop, or 0. */
  void changed(String key, long writer) {
    tellReaders(key, writer);
    prefixes.forEach((text, prefix) -> {
      if (key.startsWith(text)) {
        prefix.changed.merge(key, writer, (one, other) -> one.equals(other) ? one : 0L);
      }
    });
  }

  /** Who is not told of its own write may keep what it wrote, so its key stays tracked. */
  private void tellReaders(String key, long writer) {
    for (Tracker tracker : List.copyOf(readers.getOrDefault(key, Set.of()))) {
      if (!tracker.ignores(writer)) {
        forget(tracker, key);
        tell(tracker, List.of(key));
      }
    }
  }

  private void tell(Tracker tracker, List<String> keys) {
    meters.invalidations.add(keys.size());
    tracker.invalidate(keys);
  }

  /**
   * Any key may have changed. A transaction is told once: when its first group commits, all others
   * are locked, and no read sees them as they were.
   *
   * @param transaction 0 for none
   */
  void changedAll(long transaction) {
    if (transaction == 0 || transaction != flushedBy) {
      flushedBy = transaction;
      trackers.forEach((tracker, keys) -> {
        List.copyOf(keys).forEach(key -> forget(tracker, key));
        tracker.invalidateAll();
      });
    }
  }

  /** At the end of a tick: one message for each prefix, as in Redis. */
  void tick() {
    for (Prefix prefix : prefixes.values()) {
      if (!prefix.changed.isEmpty()) {
        broadcast(prefix);
      }
    }
  }

  private void broadcast(Prefix prefix) {
    for (Tracker tracker : prefix.trackers) {
      List<String> keys =
          prefix.changed.entrySet().stream()
              .filter(key -> !tracker.ignores(key.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      if (!keys.isEmpty()) {
        tell(tracker, keys);
      }
    }
    prefix.changed.clear();
  }

  /** Invalidations are lost. */
  void abandonAll(String why) {
    for (Tracker tracker : List.copyOf(trackers.keySet())) {
      remove(tracker);
      tracker.abandon(why);
    }
  }
}
