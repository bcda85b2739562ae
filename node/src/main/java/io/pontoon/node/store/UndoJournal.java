package io.pontoon.node.store;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What entries were before they changed, so that all changes since can be undone: each entry once,
 * as it was at first, pages of large values each by itself. Owned by one {@link EntryWriter}.
 */
final class UndoJournal {
  /**
   * Values beyond so many bytes are kept outside of the heap, which is far smaller than the data.
   */
  private static final int HEAP_BYTES_MAX = 4 << 20;

  /** An entry that was there has either {@code value} or {@code spilled}; the other is null. */
  private record Before(
      ValueType type, byte[] key, byte[] value, MemorySegment spilled, long expireAt) {}

  private final List<Before> changes = new ArrayList<>();

  /** The names of these entries: whether it is a key, and its bytes. */
  private final Set<ByteBuffer> known = new LinkedHashSet<>();

  private int heapBytes;

  /** Null until a value is kept outside of the heap. */
  private Arena spill;

  /** An entry is about to be changed or removed. */
  void changing(long cell) {
    add(cell, true);
  }

  /** An entry has been made. */
  void made(long cell) {
    add(cell, false);
  }

  private void add(long cell, boolean wasThere) {
    ValueType type = ValueType.of(Cell.type(cell));
    byte[] name = new byte[1 + Cell.keyLength(cell)];
    name[0] = (byte) (type.isKey() ? 0 : type.code());
    NativeMemory.copyOut(Cell.keyAt(cell), name, 1, name.length - 1);
    if (!known.add(ByteBuffer.wrap(name))) {
      return;
    }
    int length = Cell.valueLength(cell);
    byte[] value = null;
    MemorySegment spilled = null;
    if (wasThere && length <= HEAP_BYTES_MAX - heapBytes) {
      heapBytes += length;
      value = new byte[length];
      NativeMemory.copyOut(Cell.valueAt(cell), value, 0, length);
    } else if (wasThere) {
      spill = spill == null ? Arena.ofConfined() : spill;
      spilled = spill.allocate(length);
      NativeMemory.copy(Cell.valueAt(cell), spilled.address(), length);
    }
    byte[] key = new byte[name.length - 1];
    System.arraycopy(name, 1, key, 0, key.length);
    changes.add(
        new Before(type, key, value, spilled, wasThere ? Cell.expireAt(cell) : Keyspace.NO_EXPIRY));
  }

  /** Makes all entries what they were; must not be the writer's journal any more. */
  void undo(Keyspace keyspace) {
    for (Before before : changes.reversed()) {
      long now = keyspace.findEntry(before.type, before.key, 0, before.key.length);
      byte[] value =
          before.spilled == null ? before.value : before.spilled.toArray(ValueLayout.JAVA_BYTE);
      if (value != null) {
        keyspace.putEntry(
            before.type, before.key, 0, before.key.length, value, 0, value.length, before.expireAt);
      } else if (now != Keyspace.ABSENT) {
        keyspace.removeEntry(now);
      }
    }
  }

  /** Frees what is kept outside of the heap. */
  void close() {
    if (spill != null) {
      spill.close();
    }
  }
}
