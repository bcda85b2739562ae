package io.pontoon.node.store.index;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.memory.SparseLongs;

/**
 * For each slot a time before which nothing in it expires, and a tree of the least over them: what
 * is due first is read at the root, and finding the next due slot costs fourteen steps. A time is a
 * lower bound: it sinks when an expiry is set, and rises again only when {@link KeyIndex#expired}
 * has looked through the slot.
 */
public final class ExpiryIndex {
  // The leaf of slot s stands at COUNT + s, the parent of i at i / 2. Not made before the first key
  // that expires.
  private SparseLongs least;

  /** No entry of the keyspace expires before this. */
  public long earliest() {
    return least == null ? Long.MAX_VALUE : least.get(1);
  }

  /** No entry of the slot expires before this. */
  public long earliest(int slot) {
    return least == null ? Long.MAX_VALUE : least.get(Slots.COUNT + slot);
  }

  /** The heap for each slot that has keys, about. */
  long slotBytes() {
    return least == null ? 0 : 2L * Long.BYTES;
  }

  void lower(int slot, long time) {
    if (least == null) {
      least = new SparseLongs(Slots.COUNT * 2, Long.MAX_VALUE);
    }
    for (int at = Slots.COUNT + slot; at > 0 && least.get(at) > time; at /= 2) {
      least.set(at, time);
    }
  }

  void set(int slot, long time) {
    if (least == null) {
      return;
    }
    int at = Slots.COUNT + slot;
    least.set(at, time);
    for (at /= 2; at > 0; at /= 2) {
      least.set(at, Math.min(least.get(2 * at), least.get(2 * at + 1)));
    }
  }

  /**
   * The first slot from {@code slot} on whose time is not after {@code now}, or {@link
   * Slots#COUNT}.
   */
  int firstDue(int slot, long now) {
    if (earliest() > now || slot >= Slots.COUNT) {
      return Slots.COUNT;
    }
    int at = Slots.COUNT + slot;
    while (least.get(at) > now) {
      // Up until there is a right neighbour, then to that: everything left of it is done.
      while ((at & 1) == 1) {
        at /= 2;
        if (at <= 1) {
          return Slots.COUNT;
        }
      }
      at++;
    }
    while (at < Slots.COUNT) {
      at = least.get(2 * at) <= now ? 2 * at : 2 * at + 1;
    }
    return at - Slots.COUNT;
  }
}
