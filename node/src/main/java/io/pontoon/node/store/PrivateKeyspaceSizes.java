package io.pontoon.node.store;

import io.pontoon.common.command.wire.KeyspaceSizes;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.SparseLongs;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that users' private keyspaces take in one replica, for their memory quotas. Only
 * keyspaces that routers ask about are counted. Writes adjust a count at once. A page does not name
 * its key, so it is charged to the key that was used last, and changed slots are recounted later.
 * The counts are not replicated state.
 */
@NullMarked
public final class PrivateKeyspaceSizes {
  /**
   * The most private keyspaces that are counted before all counts are discarded. It exceeds the
   * number of users that a cluster can have.
   */
  private static final int KEYSPACES_MAX = 20_000;

  /**
   * The approximate number of keys and pages that one {@link #refresh} recounts, which takes a few
   * milliseconds.
   */
  private static final int RECOUNTED_MAX = 30_000;

  private static final int NAME_MAX = KeyspaceSizes.NAME_MAX;
  private static final byte[] PREFIX =
      PrefixRules.PRIVATE_KEYSPACE.getBytes(StandardCharsets.US_ASCII);

  private static final class Count {
    final SparseLongs bySlot = new SparseLongs(Slots.COUNT, 0);
    long total;

    /**
     * The most bytes that the private keyspace has ever had in one slot. A value is stored in one
     * slot, so none of the keyspace's values is larger than this.
     */
    long largest;

    /** The number of slots that have not been recounted since this count began. */
    int uncounted = Slots.COUNT;

    void add(int slot, long bytes) {
      bySlot.add(slot, bytes);
      total += bytes;
      largest = Math.max(largest, bySlot.get(slot));
    }
  }

  private final CellArena arena;
  private final Map<String, Count> counts = new LinkedHashMap<>();
  private final BitSet changed = new BitSet();
  private final BitSet occupied = new BitSet();
  private final byte[] name = new byte[Database.PREFIX + PREFIX.length + NAME_MAX + 1];
  private int nextSlot;

  PrivateKeyspaceSizes(CellArena arena) {
    this.arena = arena;
  }

  /**
   * Called before an entry changes ({@code sign} -1) and after it has changed (1).
   *
   * @param part the entry's slot, or its {@link Pages#part}
   * @param lastKey the key that was used last, or {@link Keyspace#ABSENT}
   */
  void changed(long entry, int part, long lastKey, int sign) {
    int slot = part % Slots.COUNT;
    long key = part == slot ? entry : lastKey;
    Count count = key == Keyspace.ABSENT ? null : countOf(key);
    if (count != null) {
      count.add(slot, sign * Cell.size(arena.address(entry)));
      occupied.set(slot);
    }
    if (count != null || (part != slot && occupied.get(slot))) {
      changed.set(slot);
    }
  }

  private @Nullable Count countOf(long key) {
    long cell = arena.address(key);
    int length = Math.min(Cell.keyLength(cell), name.length);
    NativeMemory.copyOut(Cell.keyAt(cell), name, 0, length);
    int begin = Database.prefixLength(name, 0, length) + PREFIX.length;
    if (begin < length
        && Arrays.equals(name, begin - PREFIX.length, begin, PREFIX, 0, PREFIX.length)) {
      return counts.get(word(begin, length, ':'));
    }
    if (Database.of(name, 0, length) != Database.SESSIONS) {
      return null;
    }
    // Sessions are stored under key names that begin with their user's identity. An identity
    // contains a colon, so it cannot be mistaken for the name of a private keyspace.
    String user = word(Database.PREFIX, Math.min(length, Database.PREFIX + NAME_MAX), ' ');
    return user.contains(":") ? counts.get(user) : null;
  }

  private String word(int begin, int limit, char separator) {
    int end = begin;
    while (end < limit && name[end] != separator) {
      end++;
    }
    return new String(name, begin, end - begin, StandardCharsets.ISO_8859_1);
  }

  /** Counts these keyspaces from now on, and recounts some of the slots that have changed. */
  public void refresh(Keyspace keyspace, Collection<String> names) {
    for (String each : names) {
      if (!counts.containsKey(each)) {
        if (counts.size() == KEYSPACES_MAX) {
          counts.clear();
        }
        counts.put(each, new Count());
        changed.set(0, Slots.COUNT);
      }
    }
    int visited = 0;
    for (long work = 0; visited < Slots.COUNT && work < RECOUNTED_MAX; visited++) {
      if (changed.get(nextSlot)) {
        work += recount(keyspace, nextSlot);
      }
      nextSlot = (nextSlot + 1) % Slots.COUNT;
    }
    for (Count count : counts.values()) {
      count.uncounted = Math.max(0, count.uncounted - visited);
    }
  }

  /**
   * Recounts the private keyspaces' bytes in one slot, and returns the amount of work that this
   * took.
   */
  private long recount(Keyspace keyspace, int slot) {
    boolean wasOccupied = occupied.get(slot);
    if (wasOccupied) {
      counts.values().forEach(count -> count.add(slot, -count.bySlot.get(slot)));
    }
    occupied.clear(slot);
    keyspace
        .walk()
        .scanSlot(
            slot,
            0,
            Integer.MAX_VALUE,
            key -> {
              Count count = countOf(key);
              if (count != null) {
                count.add(slot, keyspace.memory().usedBytes(key, 0));
                occupied.set(slot);
              }
            });
    changed.clear(slot);
    return keyspace.walk().slotEntries(slot) + (wasOccupied ? counts.size() / 16L : 0);
  }

  /**
   * The bytes that a private keyspace takes. Its name must have been passed to {@link #refresh}.
   */
  public long bytes(String keyspace) {
    Count count = counts.get(keyspace);
    return count == null ? 0 : Math.max(0, count.total);
  }

  /** An upper bound on the bytes of the keyspace's largest value. */
  public long largest(String keyspace) {
    Count count = counts.get(keyspace);
    return count == null ? 0 : Math.min(count.largest, bytes(keyspace));
  }

  /** Whether {@link #bytes} includes all keys that were stored before counting began. */
  public boolean isComplete(String keyspace) {
    Count count = counts.get(keyspace);
    return count != null && count.uncounted == 0;
  }
}
