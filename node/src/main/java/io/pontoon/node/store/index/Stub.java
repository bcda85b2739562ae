package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of a stub: a {@link Cell} whose value is in a file. Its header keeps the value's true
 * length. A body follows the key, in place of the value:
 *
 * <pre>
 * hash of key and value (8 bytes), place of the value (5), first byte of the value (1)
 * </pre>
 *
 * The hash lets a checksum skip the disk. The first byte tells whether a value is paged or has
 * expiring fields, so deleting, scanning and expiring a string or a small value need no disk
 * either. The body's size decides how much short values gain from going cold.
 */
@NullMarked
public final class Stub {
  public static final int BODY = 14;
  public static final int PLACE_BITS = 40;

  private static final int PLACE = 8;
  private static final int PLACE_HIGH = 12;
  private static final int FIRST_BYTE = 13;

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

  /** Writes at {@code stub} the stub of a cell, whose value has been stored at {@code place}. */
  public static void create(long cell, long stub, long place) {
    NativeMemory.copy(cell, stub, Cell.valueAt(cell) - cell);
    Cell.markStub(stub);
    long body = body(stub);
    long value = Cell.valueAt(cell);
    NativeMemory.putLong(body, Digest.contentHash(cell, value));
    NativeMemory.putByte(body + FIRST_BYTE, NativeMemory.getByte(value));
    place(body, place);
  }

  public static void place(long body, long place) {
    assert place >>> PLACE_BITS == 0;
    NativeMemory.putInt(body + PLACE, (int) place);
    NativeMemory.putByte(body + PLACE_HIGH, (int) (place >>> Integer.SIZE));
  }

  /** Where the value is among the files of its keyspace. */
  public static long place(long body) {
    return Integer.toUnsignedLong(NativeMemory.getInt(body + PLACE))
        | ((long) NativeMemory.getByte(body + PLACE_HIGH) << Integer.SIZE);
  }

  public static int firstByte(long body) {
    return NativeMemory.getByte(body + FIRST_BYTE);
  }

  /** See {@link Digest#contentHash}. */
  public static long hash(long body) {
    return NativeMemory.getLong(body);
  }
}
