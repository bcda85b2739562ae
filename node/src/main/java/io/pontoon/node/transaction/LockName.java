package io.pontoon.node.transaction;

import io.pontoon.common.ring.Database;
import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The name under which a key is locked: its bytes without the database's prefix. It keeps its hash
 * code, because a transaction looks each of its names up many times. It is comparable, so that hash
 * maps stay fast if names collide.
 */
@NullMarked
final class LockName implements Comparable<LockName> {
  final byte[] array;
  final int offset;
  final int length;
  private final int hash;

  private LockName(byte[] array, int offset, int length, int hash) {
    this.array = array;
    this.offset = offset;
    this.length = length;
    this.hash = hash;
  }

  /** The name of a key, as a view of the given array. */
  static LockName ofKey(byte[] key, int offset, int length) {
    int prefix = Database.prefixLength(key, offset, length);
    return of(key, offset + prefix, length - prefix);
  }

  /** A view of bytes that are a name already. */
  static LockName of(byte[] name, int offset, int length) {
    return new LockName(name, offset, length, (int) KeyHash.of(name, offset, length, 0));
  }

  /** The same name in an array of its own, which it fills. */
  LockName copy() {
    return new LockName(Arrays.copyOfRange(array, offset, offset + length), 0, length, hash);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LockName name && hash == name.hash && compareTo(name) == 0;
  }

  @Override
  public int compareTo(LockName other) {
    return Arrays.compare(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }
}
