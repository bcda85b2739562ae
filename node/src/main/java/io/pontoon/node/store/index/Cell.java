package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;

/**
 * How an entry lies in its cell. Common form, 8 bytes before key and value: last access (24 bits,
 * seconds, as Redis's own LRU clock), the snapshot in whose time it was written (8), flags (8), key
 * length (8), value length (16); 8 more for the expiry of a key that has one. What does not fit has
 * the wide form of 24 bytes with 32-bit lengths and always room for the expiry, so that EXPIRE
 * never copies a long value.
 */
public final class Cell {
  /** The expiry of an entry that never expires. */
  public static final long NO_EXPIRY = -1;

  public static final int ACCESS_MASK = 0xffffff;

  private static final int FLAGS = 4;
  private static final int KEY_LENGTH = 5;
  private static final int VALUE_LENGTH = 6;
  private static final int WIDE_KEY_LENGTH = 8;
  private static final int WIDE_VALUE_LENGTH = 12;
  private static final int WIDE_EXPIRY = 16;
  private static final int NARROW_HEADER = 8;
  private static final int NARROW_EXPIRING_HEADER = 16;
  private static final int WIDE_HEADER = 24;
  private static final int NARROW_KEY_MAX = 0xff;
  private static final int NARROW_VALUE_MAX = 0xffff;

  // The low four bits of the flags are the type's.
  private static final int TYPE = 0x0f;
  private static final int EXPIRING = 0x10;
  private static final int WIDE = 0x20;
  private static final int WALKED = 0x40;
  private static final int STUB = 0x80;

  private Cell() {}

  public static boolean needsWide(int keyLength, int valueLength) {
    return keyLength > NARROW_KEY_MAX || valueLength > NARROW_VALUE_MAX;
  }

  public static long size(int keyLength, int valueLength, boolean expiring) {
    int header =
        needsWide(keyLength, valueLength)
            ? WIDE_HEADER
            : expiring ? NARROW_EXPIRING_HEADER : NARROW_HEADER;
    return (long) header + keyLength + valueLength;
  }

  /** With the whole value, also for a {@link Stub}. */
  public static long size(long cell) {
    return keyAt(cell) - cell + keyLength(cell) + valueLength(cell);
  }

  /** Whether the value is in a file; see {@link Stub}. */
  public static boolean isStub(long cell) {
    return (NativeMemory.getByte(cell + FLAGS) & STUB) != 0;
  }

  public static void markStub(long cell) {
    NativeMemory.putByte(cell + FLAGS, NativeMemory.getByte(cell + FLAGS) | STUB);
  }

  /** The capacity of a new cell with this content. The cell's own depends on its history. */
  public static long leastCapacity(long cell) {
    return CellArena.capacityFor(
        size(keyLength(cell), valueLength(cell), expireAt(cell) != NO_EXPIRY));
  }

  /** Writes all that stands before the key. */
  public static void begin(
      long cell, int type, int keyLength, int valueLength, long expireAt, int access, int epoch) {
    NativeMemory.putInt(cell, access & ACCESS_MASK | epoch << 24);
    boolean expiring = expireAt != NO_EXPIRY;
    if (needsWide(keyLength, valueLength)) {
      NativeMemory.putInt(cell + FLAGS, type | WIDE | (expiring ? EXPIRING : 0));
      NativeMemory.putInt(cell + WIDE_KEY_LENGTH, keyLength);
      NativeMemory.putInt(cell + WIDE_VALUE_LENGTH, valueLength);
      NativeMemory.putLong(cell + WIDE_EXPIRY, expireAt);
      return;
    }
    NativeMemory.putInt(
        cell + FLAGS, type | (expiring ? EXPIRING : 0) | keyLength << 8 | valueLength << 16);
    if (expiring) {
      NativeMemory.putLong(cell + NARROW_HEADER, expireAt);
    }
  }

  /** The code of its {@link ValueType}. */
  public static int type(long cell) {
    return NativeMemory.getByte(cell + FLAGS) & TYPE;
  }

  public static boolean wide(long cell) {
    return (NativeMemory.getByte(cell + FLAGS) & WIDE) != 0;
  }

  public static boolean expiring(long cell) {
    return (NativeMemory.getByte(cell + FLAGS) & EXPIRING) != 0;
  }

  public static long expireAt(long cell) {
    int flags = NativeMemory.getByte(cell + FLAGS);
    if ((flags & EXPIRING) == 0) {
      return NO_EXPIRY;
    }
    return NativeMemory.getLong(cell + ((flags & WIDE) != 0 ? WIDE_EXPIRY : NARROW_HEADER));
  }

  /** Whether the expiry can be set, changed or taken away where the cell stands. */
  public static boolean hasRoomForExpiry(long cell, boolean expiring) {
    return wide(cell) || expiring(cell) == expiring;
  }

  public static void expireAt(long cell, long expireAt) {
    boolean expiring = expireAt != NO_EXPIRY;
    assert hasRoomForExpiry(cell, expiring);
    int flags = NativeMemory.getByte(cell + FLAGS);
    NativeMemory.putByte(cell + FLAGS, expiring ? flags | EXPIRING : flags & ~EXPIRING);
    if (expiring) {
      NativeMemory.putLong(cell + ((flags & WIDE) != 0 ? WIDE_EXPIRY : NARROW_HEADER), expireAt);
    }
  }

  public static int keyLength(long cell) {
    return wide(cell)
        ? NativeMemory.getInt(cell + WIDE_KEY_LENGTH)
        : NativeMemory.getByte(cell + KEY_LENGTH);
  }

  public static int valueLength(long cell) {
    return wide(cell)
        ? NativeMemory.getInt(cell + WIDE_VALUE_LENGTH)
        : NativeMemory.getShort(cell + VALUE_LENGTH);
  }

  /** Sets the length of a value that stays in the form it has. */
  public static void valueLength(long cell, int length) {
    if (wide(cell)) {
      NativeMemory.putInt(cell + WIDE_VALUE_LENGTH, length);
    } else {
      assert length <= NARROW_VALUE_MAX;
      NativeMemory.putShort(cell + VALUE_LENGTH, length);
    }
  }

  public static long keyAt(long cell) {
    int flags = NativeMemory.getByte(cell + FLAGS);
    return cell
        + ((flags & WIDE) != 0
            ? WIDE_HEADER
            : (flags & EXPIRING) != 0 ? NARROW_EXPIRING_HEADER : NARROW_HEADER);
  }

  public static long valueAt(long cell) {
    assert !isStub(cell) : "a cold value must be loaded";
    return keyAt(cell) + keyLength(cell);
  }

  static boolean hasKey(long cell, byte[] key, int offset, int length) {
    return keyLength(cell) == length && KeyHash.same(key, offset, length, keyAt(cell));
  }

  public static int access(long cell) {
    return NativeMemory.getInt(cell) & ACCESS_MASK;
  }

  public static void access(long cell, int seconds) {
    NativeMemory.putInt(cell, NativeMemory.getInt(cell) & ~ACCESS_MASK | seconds & ACCESS_MASK);
  }

  public static int epoch(long cell) {
    return NativeMemory.getByte(cell + 3);
  }

  public static void epoch(long cell, int epoch) {
    NativeMemory.putByte(cell + 3, epoch);
  }

  /** Whether a {@link DigestWalk} need not count it any more. */
  public static boolean walked(long cell) {
    return (NativeMemory.getByte(cell + FLAGS) & WALKED) != 0;
  }

  public static void walked(long cell, boolean walked) {
    int flags = NativeMemory.getByte(cell + FLAGS);
    NativeMemory.putByte(cell + FLAGS, walked ? flags | WALKED : flags & ~WALKED);
  }
}
