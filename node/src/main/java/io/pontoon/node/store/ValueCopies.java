package io.pontoon.node.store;

import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/** Copies and renames values within a keyspace. */
@NullMarked
public final class ValueCopies {
  private final Keyspace keyspace;

  ValueCopies(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Copies a value to another key, including all pages of a large value.
   *
   * @param random from the log entry, so the same on all replicas; used for the page ID
   */
  public void copy(long entry, byte[] key, int offset, int length, long expireAt, long random) {
    Pages pages = keyspace.writer().pages();
    int from = keyspace.writer().slotOf(entry);
    int to = keyspace.rules().slot(key, offset, length);
    ValueType type = keyspace.type(entry);
    long due = type == ValueType.HASH ? keyspace.expiry().dueAt(entry) : expireAt;
    long copy = putCopy(entry, type, to, key, offset, length, due);
    if (Pages.isPaged(keyspace, copy)) {
      long id = NativeMemory.getLong(keyspace.valueAddress(copy) + Pages.ID);
      long copied = pages.freeId(to, random);
      NativeMemory.putLong(keyspace.valueAddress(copy) + Pages.ID, copied);
      pages.copy(from, id, to, copied, Pages.bound(keyspace, copy));
      if (type == ValueType.HASH) {
        keyspace.hashes().expiry().copy(copy, from, random);
      }
    }
    if (keyspace.expiry().expireAt(copy) != expireAt) {
      keyspace.expiry().setExpireAt(copy, expireAt);
    }
  }

  /**
   * Moves a value to another key, replacing that key's value. It is fast unless the value is large
   * and the new key is in another slot.
   *
   * @param random as for {@link #copy}
   */
  public void rename(long entry, byte[] key, int offset, int length, long random) {
    int slot = keyspace.rules().slot(key, offset, length);
    if (Pages.isPaged(keyspace, entry) && keyspace.writer().slotOf(entry) != slot) {
      copy(entry, key, offset, length, keyspace.expiry().expireAt(entry), random);
      keyspace.remove(entry);
      return;
    }
    putCopy(entry, keyspace.type(entry), slot, key, offset, length, keyspace.expiry().dueAt(entry));
    keyspace.writer().remove(entry);
  }

  /** Copies an entry's bytes to another key. A long string is copied without using the heap. */
  public long putCopy(
      long entry, ValueType type, int slot, byte[] key, int offset, int length, long due) {
    int size = keyspace.valueLength(entry);
    byte[] value =
        type == ValueType.STRING && size > Keyspace.HEAP_COPY_MAX ? null : new byte[size];
    if (value != null) {
      keyspace.readValue(entry, 0, value, 0, size);
    }
    keyspace.remove(key, offset, length);
    long copy = keyspace.put(type, slot, key, offset, length, value, 0, size, due);
    if (value == null) {
      keyspace.writer().traffic().touch(size);
      keyspace.writer().fill(copy, keyspace.valueAddress(entry), size);
    }
    return copy;
  }
}
