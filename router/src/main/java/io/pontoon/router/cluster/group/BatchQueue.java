package io.pontoon.router.cluster.group;

/** Batches in order, oldest first, and the open one to which commands are added. */
final class BatchQueue {
  /** Not among the others yet; null when there is none. */
  Batch open;

  /** How many batches are in flight. */
  int inFlight;

  private Batch[] ring = new Batch[16];
  private int head;
  private int size;

  /** Number of batches that are closed. */
  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0 && open == null;
  }

  /** Whether a batch with this or a lower serial remains. */
  boolean hasUpTo(long serial) {
    return size > 0 && get(0).serial <= serial || open != null && open.serial <= serial;
  }

  /**
   * Whether a batch with this or a lower serial has neither a reply nor an error yet. It looks at
   * all batches, because {@link #insert} puts newer ones before older ones.
   */
  boolean owesReplyUpTo(long serial) {
    for (int i = 0; i < size; i++) {
      if (get(i).serial <= serial && !get(i).expired) {
        return true;
      }
    }
    return open != null && open.serial <= serial;
  }

  Batch get(int i) {
    assert i < size;
    return ring[head + i & ring.length - 1];
  }

  void add(Batch batch) {
    if (size == ring.length) {
      Batch[] larger = new Batch[size * 2];
      System.arraycopy(ring, head, larger, 0, size - head);
      System.arraycopy(ring, 0, larger, size - head, head);
      ring = larger;
      head = 0;
    }
    ring[head + size++ & ring.length - 1] = batch;
  }

  /** Adds a batch that is not in flight before the one at this place. */
  void insert(int at, Batch batch) {
    assert at >= inFlight;
    add(batch);
    for (int i = size - 1; i > at; i--) {
      ring[head + i & ring.length - 1] = get(i - 1);
    }
    ring[head + at & ring.length - 1] = batch;
  }

  /** Index of the batch with this serial number; -1 if there is none. */
  int find(long serial) {
    for (int i = 0; i < size; i++) {
      if (get(i).serial == serial) {
        return i;
      }
    }
    return -1;
  }

  /** Moves all deadlines. */
  void postpone(long nanos) {
    for (int i = 0; i < size; i++) {
      get(i).deadline += nanos;
      get(i).decideBy += nanos;
    }
    if (open != null) {
      open.deadline += nanos;
    }
  }

  void connectionLost(int node) {
    for (int i = 0; i < size; i++) {
      get(i).connectionLost(node);
    }
  }

  Batch remove(int i) {
    Batch removed = get(i);
    for (int at = i; at > 0; at--) {
      ring[head + at & ring.length - 1] = ring[head + at - 1 & ring.length - 1];
    }
    ring[head] = null;
    head = head + 1 & ring.length - 1;
    size--;
    return removed;
  }
}
