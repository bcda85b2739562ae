package io.pontoon.node.store;

import io.pontoon.common.codec.ByteWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;

/**
 * What entries were before they changed, so that all changes since can be undone: each entry once,
 * as it was at first, pages of large values each by itself. Owned by one {@link EntryWriter}.
 */
final class UndoJournal {
  /**
   * Values beyond so many bytes are kept outside of the heap, which is far smaller than the data.
   */
  private static final int HEAP_BYTES_MAX = 4 << 20;

  private static final int KEPT_BYTES_MAX = 64 << 10;
  private static final int TABLE_LENGTH = 64;
  private static final int ABSENT = -1;

  /**
   * Its key is in {@link #bytes} at {@code keyAt}, and its value behind that or in {@code spilled}.
   *
   * @param hash of the key, with the keyspace's seed
   * @param valueLength {@link #ABSENT} for an entry that was not there
   */
  private record Before(
      ValueType type,
      long hash,
      int keyAt,
      int keyLength,
      int valueLength,
      MemorySegment spilled,
      long expireAt) {}

  private final ArrayList<Before> changes = new ArrayList<>();
  private ByteWriter bytes = new ByteWriter(0);

  /** Open addressing by hash: one more than an index in {@link #changes}, or 0. */
  private int[] known = new int[TABLE_LENGTH];

  private int heapBytes;

  /** Null until a value is kept outside of the heap. */
  private Arena spill;

  /** An entry is about to be changed or removed. */
  void changing(long cell, long hash) {
    add(cell, hash, true);
  }

  /** An entry has been made. */
  void made(long cell, long hash) {
    add(cell, hash, false);
  }

  private void add(long cell, long hash, boolean wasThere) {
    ValueType type = ValueType.of(Cell.type(cell));
    int keyLength = Cell.keyLength(cell);
    int keyAt = bytes.extend(keyLength);
    NativeMemory.copyOut(Cell.keyAt(cell), bytes.array(), keyAt, keyLength);
    int place = find(type, hash, keyAt, keyLength);
    if (known[place] != 0) {
      bytes.truncate(keyAt);
      return;
    }
    int length = Cell.valueLength(cell);
    MemorySegment spilled = null;
    if (wasThere && length <= HEAP_BYTES_MAX - heapBytes) {
      heapBytes += length;
      int valueAt = bytes.extend(length);
      NativeMemory.copyOut(Cell.valueAt(cell), bytes.array(), valueAt, length);
    } else if (wasThere) {
      spill = spill == null ? Arena.ofConfined() : spill;
      spilled = spill.allocate(length);
      NativeMemory.copy(Cell.valueAt(cell), spilled.address(), length);
    }
    changes.add(
        new Before(
            type,
            hash,
            keyAt,
            keyLength,
            wasThere ? length : ABSENT,
            spilled,
            Cell.expireAt(cell)));
    known[place] = changes.size();
    if (2 * changes.size() > known.length) {
      grow();
    }
  }

  /**
   * The place of an entry in {@link #known}, or the free one for it. All keys share one namespace.
   */
  private int find(ValueType type, long hash, int keyAt, int keyLength) {
    byte[] all = bytes.array();
    int place = (int) hash & known.length - 1;
    for (; known[place] != 0; place = place + 1 & known.length - 1) {
      Before other = changes.get(known[place] - 1);
      if (other.hash == hash
          && (other.type == type || other.type.isKey() && type.isKey())
          && Arrays.equals(
              all, other.keyAt, other.keyAt + other.keyLength, all, keyAt, keyAt + keyLength)) {
        break;
      }
    }
    return place;
  }

  private void grow() {
    known = new int[2 * known.length];
    for (int i = 0; i < changes.size(); i++) {
      Before each = changes.get(i);
      known[find(each.type, each.hash, each.keyAt, each.keyLength)] = i + 1;
    }
  }

  /** Makes all entries what they were; must not be the writer's journal any more. */
  void undo(Keyspace keyspace) {
    byte[] all = bytes.array();
    for (Before before : changes.reversed()) {
      if (before.valueLength != ABSENT) {
        boolean isSpilled = before.spilled != null;
        byte[] value = isSpilled ? before.spilled.toArray(ValueLayout.JAVA_BYTE) : all;
        int valueAt = isSpilled ? 0 : before.keyAt + before.keyLength;
        keyspace.putEntry(
            before.type,
            all,
            before.keyAt,
            before.keyLength,
            value,
            valueAt,
            before.valueLength,
            before.expireAt);
        continue;
      }
      long made = keyspace.findEntry(before.type, all, before.keyAt, before.keyLength);
      if (made != Keyspace.ABSENT) {
        keyspace.removeEntry(made);
      }
    }
  }

  /** Forgets everything. Buffers are kept for the next use unless they are large. */
  void clear() {
    if (spill != null) {
      spill.close();
      spill = null;
    }
    changes.clear();
    bytes = bytes.array().length > KEPT_BYTES_MAX ? new ByteWriter(0) : bytes;
    bytes.clear();
    heapBytes = 0;
    if (known.length == TABLE_LENGTH) {
      Arrays.fill(known, 0);
    } else {
      known = new int[TABLE_LENGTH];
      changes.trimToSize();
    }
  }
}
