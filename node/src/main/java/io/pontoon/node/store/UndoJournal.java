package io.pontoon.node.store;

import io.pontoon.node.store.cold.HeldFiles;
import io.pontoon.node.store.cold.JournalLog;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseMap;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A log of what entries were before they changed, so that all changes can be undone. An entry is
 * copied at most once, and each page of a large value is an entry. Of a long string that is changed
 * in place only the overwritten bytes are kept.
 *
 * <p>The log lies outside the heap, which is far smaller than the data. Owned by one {@link
 * Keyspace}, which must {@link #close} it.
 */
@NullMarked
final class UndoJournal {
  /** A string up to this length is copied as a whole. */
  private static final int COPIED_BYTES_MAX = 512;

  private static final int TABLE_LENGTH = 64;

  // Kinds of records.
  /** The entry did not exist. */
  private static final int ABSENT = 0;

  /** The entry's value follows its key. */
  private static final int WHOLE = 1;

  /** The length and expiry of a string, before its first {@link #PATCH}. */
  private static final int SHAPE = 2;

  /** Bytes of a string follow its key. */
  private static final int PATCH = 3;

  /** The body of a stub follows its key. Its file is one of {@link #held}. */
  private static final int STUB = 4;

  // Fields of a record. Records begin at multiples of eight.
  private static final int PREVIOUS = 0;
  private static final int EXPIRE_AT = 8;
  private static final int HASH = 16;
  private static final int KEY_LENGTH = 20;
  private static final int LENGTH = 24;

  /** In a patch: where its bytes belong. In a shape: the size of all its patches. */
  private static final int POSITION = 28;

  private static final int KIND = 32;
  private static final int TYPE = 33;
  private static final int KEY = 34;

  private final JournalLog log;
  private final HeldFiles held = new HeldFiles();

  /** The total size of the records. */
  private long end;

  /** The address of the last record; 0 when there is none. */
  private long last;

  /** Open addressing by hash: the address of each entry's last record that is no patch, or 0. */
  private long[] known = new long[TABLE_LENGTH];

  private int entries;

  /** How much longer the log would be if no value had been cold. */
  private long omittedBytes;

  /** The databases before the first swap; null without one. */
  private @Nullable DatabaseMap databases;

  private final boolean spansEntries;

  /** The part of {@link #bytes} that flushes have written. */
  private long flushedBytes;

  private boolean isFlushing;

  UndoJournal(boolean spansEntries, JournalLog.Overflow overflow) {
    this.log = new JournalLog(overflow);
    this.spansEntries = spansEntries;
  }

  /** Whether other commands execute between a change and its undo. */
  boolean spansEntries() {
    return spansEntries;
  }

  /** Two databases are about to be swapped. */
  void swapping(DatabaseMap before) {
    databases = databases == null ? before : databases;
  }

  /**
   * Runs the removal of many keys. Their records stay out of {@link #known}, which would outgrow
   * the heap. A key that is made again then gets a second record, which is undone first.
   */
  void flush(Runnable removal) {
    long before = bytes();
    isFlushing = true;
    try {
      removal.run();
    } finally {
      isFlushing = false;
      flushedBytes += bytes() - before;
    }
  }

  long flushedBytes() {
    return flushedBytes;
  }

  /** An entry is about to be changed or removed. */
  void changing(long cell, long hash, EntryWriter writer) {
    int place = find(cell, hash);
    if (known[place] != 0 && kind(known[place]) != SHAPE) {
      return;
    }
    int length = Cell.valueLength(cell);
    if (!Cell.isStub(cell) || !held.hold(writer.cold(), cell)) {
      remember(place, append(WHOLE, cell, hash, writer.valueAt(cell), length));
      return;
    }
    long record = append(STUB, cell, hash, Stub.body(cell), Stub.BODY);
    NativeMemory.putInt(record + LENGTH, length);
    omittedBytes += size(Cell.keyLength(cell), length) - size(Cell.keyLength(cell), Stub.BODY);
    remember(place, record);
  }

  /**
   * An entry is about to get {@code count} other bytes at {@code from}, another expiry, or more
   * bytes at its end.
   */
  void changing(long cell, long hash, int from, int count, EntryWriter writer) {
    if (Cell.valueLength(cell) <= COPIED_BYTES_MAX || Cell.type(cell) != ValueType.STRING.code) {
      changing(cell, hash, writer);
      return;
    }
    int place = find(cell, hash);
    long shape = known[place];
    if (shape == 0) {
      shape = append(SHAPE, cell, hash, 0, 0);
      NativeMemory.putInt(shape + LENGTH, Cell.valueLength(cell));
      remember(place, shape);
    }
    int length = NativeMemory.getInt(shape + LENGTH);
    if (kind(shape) != SHAPE || count == 0 || from >= length) {
      return;
    }
    long patched = NativeMemory.getInt(shape + POSITION) + size(Cell.keyLength(cell), count);
    if (patched > length) {
      changing(cell, hash, writer);
    } else {
      NativeMemory.putInt(shape + POSITION, (int) patched);
      int kept = Math.min(count, length - from);
      long patch = append(PATCH, cell, hash, writer.valueAt(cell, from, kept) + from, kept);
      NativeMemory.putInt(patch + POSITION, from);
    }
  }

  /** An entry has been made. */
  void made(long cell, long hash) {
    int place = find(cell, hash);
    if (known[place] == 0) {
      remember(place, append(ABSENT, cell, hash, 0, 0));
    }
  }

  /** The length of the log, with cold values at their full size: a script's limit depends on it. */
  long bytes() {
    return end + omittedBytes;
  }

  long residentBytes() {
    return log.residentBytes();
  }

  private int kind(long record) {
    return NativeMemory.getByte(record + KIND);
  }

  private static long size(int keyLength, int count) {
    return ((long) KEY + keyLength + count + Long.BYTES - 1) & -Long.BYTES;
  }

  /** Appends a record with {@code count} bytes from the given address; returns its address. */
  private long append(int kind, long cell, long hash, long bytes, int count) {
    int keyLength = Cell.keyLength(cell);
    long at = log.append(size(keyLength, count));
    end += size(keyLength, count);
    NativeMemory.putLong(at + PREVIOUS, last);
    NativeMemory.putLong(at + EXPIRE_AT, Cell.expireAt(cell));
    NativeMemory.putInt(at + HASH, (int) hash);
    NativeMemory.putInt(at + KEY_LENGTH, keyLength);
    NativeMemory.putInt(at + LENGTH, count);
    NativeMemory.putInt(at + POSITION, 0);
    NativeMemory.putByte(at + KIND, kind);
    NativeMemory.putByte(at + TYPE, Cell.type(cell));
    NativeMemory.copy(Cell.keyAt(cell), at + KEY, keyLength);
    if (count > 0) {
      log.fill(at + KEY + keyLength, bytes, count);
    }
    last = at;
    return at;
  }

  /** The place of an entry in {@link #known}, or the free one for it. */
  private int find(long cell, long hash) {
    int mask = known.length - 1;
    int place = (int) hash & mask;
    while (known[place] != 0 && !isOf(known[place], cell, (int) hash)) {
      place = (place + 1) & mask;
    }
    return place;
  }

  /** All keys share one namespace, whatever their types. */
  private static boolean isOf(long at, long cell, int hash) {
    int length = Cell.keyLength(cell);
    if (NativeMemory.getInt(at + HASH) != hash || NativeMemory.getInt(at + KEY_LENGTH) != length) {
      return false;
    }
    ValueType type = ValueType.of(Cell.type(cell));
    ValueType other = ValueType.of(NativeMemory.getByte(at + TYPE));
    return (other == type || (other.isKey() && type.isKey()))
        && NativeMemory.same(at + KEY, Cell.keyAt(cell), length);
  }

  private void remember(int place, long record) {
    if (isFlushing && known[place] == 0) {
      return;
    }
    entries += known[place] == 0 ? 1 : 0;
    known[place] = record;
    if (2 * entries <= known.length) {
      return;
    }
    long[] old = known;
    known = new long[2 * old.length];
    int mask = known.length - 1;
    for (long each : old) {
      if (each != 0) {
        int free = NativeMemory.getInt(each + HASH) & mask;
        while (known[free] != 0) {
          free = (free + 1) & mask;
        }
        known[free] = each;
      }
    }
  }

  /**
   * Makes all entries what they were; must not be the writer's journal any more.
   *
   * @param isFinal whether {@link #clear} follows, so that the log can shrink as the keyspace grows
   */
  void undo(Keyspace keyspace, boolean isFinal) {
    if (databases != null) {
      keyspace.databaseMap(databases);
    }
    byte[] bytes = new byte[0];
    for (long at = last; at != 0; at = NativeMemory.getLong(at + PREVIOUS)) {
      if (isFinal) {
        log.freeAfter(at);
      }
      int kind = kind(at);
      int keyLength = NativeMemory.getInt(at + KEY_LENGTH);
      int length = NativeMemory.getInt(at + LENGTH);
      ValueType type = ValueType.of(NativeMemory.getByte(at + TYPE));
      long expireAt = NativeMemory.getLong(at + EXPIRE_AT);
      boolean isLong = kind == WHOLE && type == ValueType.STRING && length > Keyspace.HEAP_COPY_MAX;
      int stored = keyLength + (kind == SHAPE || isLong ? 0 : kind == STUB ? Stub.BODY : length);
      bytes = stored > bytes.length ? new byte[stored] : bytes;
      NativeMemory.copyOut(at + KEY, bytes, 0, stored);
      if (isLong) { // The heap may be smaller than the string.
        int slot = keyspace.rules().slot(bytes, 0, keyLength);
        long made =
            keyspace.writer().put(type, slot, bytes, 0, keyLength, null, 0, length, expireAt);
        keyspace.writer().fill(made, at + KEY + keyLength, length);
        continue;
      }
      if (kind == WHOLE || kind == STUB) {
        keyspace.putStored(type, bytes, keyLength, length, expireAt, kind == STUB);
        continue;
      }
      long entry = keyspace.findStored(type, bytes, 0, keyLength);
      if (kind == PATCH) {
        keyspace.writeValue(entry, NativeMemory.getInt(at + POSITION), bytes, keyLength, length);
      } else if (kind == SHAPE) {
        keyspace.expiry().setExpireAt(keyspace.writer().shortenString(entry, length), expireAt);
      } else if (entry != Keyspace.ABSENT) {
        keyspace.removeEntry(entry);
      }
    }
  }

  /** Forgets everything. Buffers are kept for the next use unless they are large. */
  void clear() {
    databases = null;
    if (last == 0) {
      return;
    }
    log.clear();
    held.release();
    end = 0;
    omittedBytes = 0;
    flushedBytes = 0;
    last = 0;
    entries = 0;
    if (known.length == TABLE_LENGTH) {
      Arrays.fill(known, 0);
    } else {
      known = new long[TABLE_LENGTH];
    }
  }

  /** Frees the log. */
  void close() {
    log.close();
  }
}
