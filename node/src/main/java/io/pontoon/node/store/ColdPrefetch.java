package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Starts the disk reads of cold values that will probably be needed soon, so that they overlap. It
 * changes nothing, and counts as neither work nor use.
 */
@NullMarked
public final class ColdPrefetch {
  private static final int TRACKED_VALUES = 16;

  /** The pages of a list or stream have ascending numbers, with those of its tree in between. */
  private static final int PAGE_GAP_MAX = 4;

  private static final int PAGES_AHEAD = 32;

  private final Keyspace keyspace;
  private final ColdValues values;
  private final byte[] name = new byte[Pages.NAME];
  private final ByteBuffer fields = ByteBuffer.wrap(name);

  // For each of the values that were read last: its ID, that page, and the last prefetched page.
  private final long[] ids = new long[TRACKED_VALUES];
  private final int[] lastRead = new int[TRACKED_VALUES];
  private final int[] lastPrefetched = new int[TRACKED_VALUES];

  ColdPrefetch(Keyspace keyspace, ColdValues values) {
    this.keyspace = keyspace;
    this.values = values;
    values.onLoad(this::loading);
  }

  /** Prefetches a key's value if it is cold. */
  public void key(byte[] key, int offset, int length) {
    if (keyspace.databaseMap().renames(key, offset, length)) {
      byte[] stored = keyspace.databaseMap().storedName(key, offset, length);
      entry(keyspace.rules().slot(stored), stored, 0, stored.length);
    } else {
      entry(keyspace.rules().slot(key, offset, length), key, offset, length);
    }
  }

  private void entry(int part, byte[] key, int offset, int length) {
    long hash = keyspace.hash(key, offset, length);
    long entry = keyspace.index().find(part, hash, key, offset, length);
    if (entry != Keyspace.ABSENT && Cell.isStub(keyspace.cell(entry))) {
      values.prefetch(keyspace.cell(entry));
    }
  }

  /** Prefetches the next pages of a large value whose pages are being read in sequence. */
  private void loading(long stub) {
    if (Cell.type(stub) != ValueType.PAGE.code) {
      return;
    }
    NativeMemory.copyOut(Cell.keyAt(stub), name, 0, Pages.NAME);
    long id = Pages.id(name, 0);
    int page = fields.getInt(Pages.NAME - Integer.BYTES);
    int place = (int) KeyHash.mix(id) & (TRACKED_VALUES - 1);
    int gap = page - lastRead[place];
    boolean isSequential = ids[place] == id && gap > 0 && gap <= PAGE_GAP_MAX;
    ids[place] = id;
    lastRead[place] = page;
    if (!isSequential) {
      lastPrefetched[place] = page;
      return;
    }
    int part = Pages.part(Pages.slot(name, 0));
    for (int next = Math.max(page, lastPrefetched[place]) + 1; next <= page + PAGES_AHEAD; next++) {
      fields.putInt(Pages.NAME - Integer.BYTES, next);
      entry(part, name, 0, Pages.NAME);
    }
    lastPrefetched[place] = page + PAGES_AHEAD;
  }
}
