package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of a stub: a {@link Cell} whose value is in a file. Its header keeps the value's true
 * length. A body follows the key, in place of the value:
 *
 * <pre>
 * address of the value (7 bytes), first byte of the value (1), hash of key and value (8),
 * number of the file (4), the cycle in which the value was last verified (4)
 * </pre>
 *
 * The first byte tells whether a value is paged or has expiring fields, so deleting, scanning and
 * expiring a key need no disk.
 */
@NullMarked
public final class Stub {
  public static final int BODY = 24;

  private static final int FIRST_BYTE = 7;
  private static final long ADDRESS_MASK = (1L << (Byte.SIZE * FIRST_BYTE)) - 1;
  private static final int HASH = 8;
  private static final int FILE = 16;
  private static final int VERIFIED = 20;

  private Stub() {}

  /** The address of a stub's body, which the other methods take. */
  public static long body(long cell) {
    assert Cell.isStub(cell);
    return Cell.keyAt(cell) + Cell.keyLength(cell);
  }

  /** The size of the stub that can replace this cell, or the cell's own if it is a stub. */
  public static long size(long cell) {
    return Cell.keyAt(cell) - cell + Cell.keyLength(cell) + BODY;
  }

  /** Writes at {@code stub} the stub of a cell, except for the value's {@link #place}. */
  public static void create(long cell, long stub) {
    long value = Cell.valueAt(cell);
    NativeMemory.copy(cell, stub, value - cell);
    Cell.markStub(stub);
    long body = body(stub);
    NativeMemory.putByte(body + FIRST_BYTE, NativeMemory.getByte(value));
    NativeMemory.putLong(body + HASH, Digest.contentHash(cell, value));
    verified(body, 0);
  }

  public static void place(long body, int file, long address) {
    assert (address & ~ADDRESS_MASK) == 0;
    NativeMemory.putLong(body, (NativeMemory.getLong(body) & ~ADDRESS_MASK) | address);
    NativeMemory.putInt(body + FILE, file);
  }

  public static long address(long body) {
    return NativeMemory.getLong(body) & ADDRESS_MASK;
  }

  public static int firstByte(long body) {
    return NativeMemory.getByte(body + FIRST_BYTE);
  }

  /** See {@link Digest#contentHash}. */
  public static long hash(long body) {
    return NativeMemory.getLong(body + HASH);
  }

  public static int file(long body) {
    return NativeMemory.getInt(body + FILE);
  }

  /** The cycle of the last verification; 0 for none. */
  public static int verified(long body) {
    return NativeMemory.getInt(body + VERIFIED);
  }

  public static void verified(long body, int cycle) {
    NativeMemory.putInt(body + VERIFIED, cycle);
  }
}
