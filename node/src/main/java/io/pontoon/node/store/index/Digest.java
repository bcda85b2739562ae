package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.KeyHash;
import java.util.HexFormat;

/**
 * What a keyspace holds, in 128 bits: key, type, value and expiry of every entry, whatever their
 * order and layout. Equal content has equal digests on all replicas; unequal content has unequal
 * ones but for an accident of about one in 2<sup>64</sup>. Not a proof against forgery.
 */
public record Digest(long high, long low) {
  public static final Digest EMPTY = new Digest(0, 0);

  private static final long KEY_SEED = 0x5851F42D4C957F2DL;
  private static final long VALUE_SEED = 0x14057B7EF767814FL;
  private static final long APART = 0xC2B2AE3D27D4EB4FL;

  /**
   * With one more entry. Addition: so the order does not matter, and two equal entries would not
   * cancel each other.
   */
  public Digest plus(long cell) {
    return plusHash(hash(cell));
  }

  /** With one more entry, given by its hash. */
  public Digest plusHash(long hash) {
    return new Digest(high + hash, low + other(hash));
  }

  /** Without an entry that was added with this hash. */
  public Digest minusHash(long hash) {
    return new Digest(high - hash, low - other(hash));
  }

  /** What one entry adds to the upper half. */
  public static long hash(long cell) {
    long hash =
        Cell.isStub(cell) ? Stub.hash(Stub.body(cell)) : contentHash(cell, Cell.valueAt(cell));
    return KeyHash.mix(hash ^ KeyHash.mix(Cell.expireAt(cell) + APART) + Cell.type(cell));
  }

  /** The hash of an entry's key and of its value, which is at the given address. */
  public static long contentHash(long cell, long value) {
    long hash = KeyHash.of(Cell.keyAt(cell), Cell.keyLength(cell), KEY_SEED);
    return KeyHash.of(value, Cell.valueLength(cell), hash ^ VALUE_SEED);
  }

  /** What it adds to the lower half. */
  public static long other(long hash) {
    return KeyHash.mix(hash ^ APART);
  }

  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }
}
