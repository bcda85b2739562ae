package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.KeyHash;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks when keys may last have been used without this replica's knowledge. That happens while
 * another replica or another group serves their reads. Clients delete keys based on idle time, so a
 * reported idle time must never include such a period. Eviction ignores this class, and ranks keys
 * by the uses that the replica has seen. Times are in ms of log time. The state is not replicated.
 */
@NullMarked
public final class UnseenUses {
  /**
   * The number of times that are kept for slots. Slots whose numbers are equal modulo this constant
   * share one time.
   */
  private static final int SLOT_CLASSES = 256;

  private static final int RESTORED_MAX = 256;

  private boolean isOngoing;
  private long ofAllKeys;

  /**
   * The last time of possible unseen use, indexed by slot modulo {@link #SLOT_CLASSES}; empty until
   * a slot has moved to this group.
   */
  private long[] bySlot = {};

  /** When RESTORE last set each key's idle time, by key hash. Only the newest are kept. */
  private final Map<Long, Long> restoredAt = new LinkedHashMap<>();

  /** Sets whether any key may be used elsewhere right now, as it may at a follower. */
  public void ongoing(boolean is, long now) {
    if (isOngoing && !is) {
      until(now);
    }
    isOngoing = is;
  }

  /** Records that any key may have been used up to this time. */
  public void until(long time) {
    ofAllKeys = Math.max(ofAllKeys, time);
  }

  /** Records that the keys of this slot may have been used up to this time. */
  public void until(int slot, long time) {
    bySlot = bySlot.length == 0 ? new long[SLOT_CLASSES] : bySlot;
    bySlot[slot % SLOT_CLASSES] = Math.max(bySlot[slot % SLOT_CLASSES], time);
  }

  /**
   * Records that a client has set this key's idle time, which may therefore be arbitrarily long.
   */
  public void restored(byte[] key, long now) {
    if (!isOngoing) {
      restoredAt.remove(hash(key));
      restoredAt.put(hash(key), now);
      if (restoredAt.size() > RESTORED_MAX) {
        restoredAt.remove(restoredAt.keySet().iterator().next());
      }
    }
  }

  /**
   * The longest idle time that this replica may report for the key, in seconds. It is the time
   * since the key may last have been used elsewhere. There is no limit if RESTORE has set the key's
   * idle time since then.
   */
  public long knownSeconds(byte[] key, int slot, long now) {
    long since = Math.max(ofAllKeys, bySlot.length == 0 ? 0 : bySlot[slot % SLOT_CLASSES]);
    if (isOngoing) {
      return 0;
    }
    return restoredAt.getOrDefault(hash(key), 0L) >= since
        ? Long.MAX_VALUE
        : Math.max(0, now / 1000 - since / 1000);
  }

  private static long hash(byte[] key) {
    return KeyHash.of(key, 0, key.length, 0);
  }
}
