package io.pontoon.node.command;

/**
 * How often commands that read found their keys, and how many keys expired or were evicted, since
 * it was last taken over. Not a part of the state. Owned by the lane.
 */
public final class KeyCounts {
  private long hits;
  private long misses;
  private long expired;
  private long evicted;
  private long expiredFields;

  void looked(boolean found) {
    if (found) {
      hits++;
    } else {
      misses++;
    }
  }

  void expired() {
    expired++;
  }

  void fieldsExpired(int fields) {
    expiredFields += fields;
  }

  public long expiredFields() {
    return expiredFields;
  }

  void evicted() {
    evicted++;
  }

  public long hits() {
    return hits;
  }

  public long misses() {
    return misses;
  }

  public long expiredKeys() {
    return expired;
  }

  public long evictedKeys() {
    return evicted;
  }

  /** Begins at 0 again. */
  public void clear() {
    hits = 0;
    misses = 0;
    expired = 0;
    evicted = 0;
    expiredFields = 0;
  }
}
