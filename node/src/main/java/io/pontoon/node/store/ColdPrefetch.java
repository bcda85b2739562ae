package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdBatch;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.cold.PageWalk;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts the disk reads of cold values that will probably be needed soon, so that they overlap. It
 * changes nothing, and counts as neither work nor use.
 */
@NullMarked
public final class ColdPrefetch {
  private static final int TRACKED_VALUES = 16;

  private final Keyspace keyspace;
  private final ColdValues values;
  private final byte[] name = new byte[Pages.NAME];
  private final ByteBuffer fields = ByteBuffer.wrap(name);

  /** The walks over the values that were read last, placed by the hash of their IDs. */
  private final @Nullable PageWalk[] walks = new PageWalk[TRACKED_VALUES];

  private Runnable loadListener = () -> {};

  ColdPrefetch(Keyspace keyspace, ColdValues values) {
    this.keyspace = keyspace;
    this.values = values;
    values.onLoad(this::loading);
  }

  /** Sets who is told that some cold value is about to be read. It may prefetch keys. */
  public void onLoad(Runnable listener) {
    loadListener = listener;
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

  /** Adds a page to a batch if it exists and is cold. */
  void addIfCold(ColdBatch batch, int slot, long id, int number) {
    // Pages has its own buffer for names, which may be in use while a value is loaded.
    fields.clear().putShort((short) slot).putLong(id).putInt(number);
    long hash = keyspace.hash(name, 0, Pages.NAME);
    long entry = keyspace.index().find(Pages.part(slot), hash, name, 0, Pages.NAME);
    if (entry != Keyspace.ABSENT && Cell.isStub(keyspace.cell(entry))) {
      batch.add(keyspace.cell(entry));
    }
  }

  /** The number in the name of a page's cell. */
  static int pageNumber(long cell) {
    return Integer.reverseBytes(NativeMemory.getInt(Cell.keyAt(cell) + Pages.NAME - Integer.BYTES));
  }

  /** Prefetches the next pages of a large value whose pages are being read in sequence. */
  private void loading(long stub) {
    loadListener.run();
    if (Cell.type(stub) != ValueType.PAGE.code) {
      return;
    }
    NativeMemory.copyOut(Cell.keyAt(stub), name, 0, Pages.NAME);
    long id = Pages.id(name, 0);
    int place = (int) KeyHash.mix(id) & (TRACKED_VALUES - 1);
    PageWalk walk = walks[place];
    if (walk == null) {
      walk = new PageWalk();
      walks[place] = walk;
    }
    int pages = walk.loading(id, pageNumber(stub), Cell.valueLength(stub), values.cycle());
    if (pages > 0) {
      int slot = Pages.slot(name, 0);
      ColdBatch batch = new ColdBatch(values);
      for (; pages > 0 && batch.bytes() < PageWalk.WINDOW_BYTES_MAX; pages--) {
        addIfCold(batch, slot, id, walk.nextPage());
      }
      batch.prefetch();
    }
  }
}
