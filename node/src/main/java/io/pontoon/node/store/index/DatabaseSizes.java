package io.pontoon.node.store.index;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.SparseLongs;

/**
 * How many keys the databases other than 0 have, by slot. Nothing is kept, and little asked, while
 * there is only database 0.
 */
public final class DatabaseSizes {
  private final SparseLongs[] keys = new SparseLongs[Database.ALL];
  private final long[] all = new long[Database.ALL];
  private final long[] expiring = new long[Database.ALL];
  private final byte[] prefix = new byte[Database.PREFIX];

  /** The database of an entry by its cell. */
  public int of(long cell) {
    long name = Cell.keyAt(cell);
    int length = Cell.keyLength(cell);
    if (length < Database.PREFIX || NativeMemory.getByte(name) < 0x80) {
      return 0;
    }
    NativeMemory.copyOut(name, prefix, 0, Database.PREFIX);
    return Database.of(prefix, 0, Database.PREFIX);
  }

  /** An entry has come ({@code change} 1) or goes (-1). */
  public void changed(long cell, int slot, int change) {
    int database = of(cell);
    if (database == 0) {
      return;
    }
    if (keys[database] == null) {
      keys[database] = new SparseLongs(Slots.COUNT, 0);
    }
    keys[database].add(slot, change);
    all[database] += change;
    expiring[database] += Cell.expiring(cell) ? change : 0;
  }

  /** The entry gets an expiry, or loses it. */
  public void expires(long cell, boolean will) {
    if (Cell.expiring(cell) != will) {
      expiring[of(cell)] += will ? 1 : -1;
    }
  }

  /** Keys of a database other than 0 that are not hidden. */
  public long size(int database, HiddenSlots hidden) {
    long size = all[database];
    for (int slot = hidden.isEmpty() || size == 0 ? -1 : hidden.next(0);
        slot >= 0;
        slot = hidden.next(slot + 1)) {
      size -= keys[database].get(slot);
    }
    return size;
  }

  /** Clients' sessions in a slot. */
  public int sessions(int slot) {
    SparseLongs sessions = keys[Database.SESSIONS];
    return sessions == null ? 0 : (int) sessions.get(slot);
  }

  /** Keys of a database other than 0 that have an expiry. */
  public long expiring(int database) {
    return expiring[database];
  }
}
