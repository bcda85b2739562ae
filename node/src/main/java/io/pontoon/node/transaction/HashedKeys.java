package io.pontoon.node.transaction;

import io.pontoon.common.command.KeyHashes;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The hashes of the keys that a long transaction has locked so far, which take a few bytes each. A
 * collision makes a command wait unnecessarily, in the same way on all replicas.
 */
@NullMarked
final class HashedKeys {
  private final KeyHashes hashes = new KeyHashes(0);
  private final CRC32C crc = new CRC32C();
  private int size;

  void add(LockName name) {
    int hash = hash(name);
    if (!hashes.conflicts(hash)) {
      hashes.add(hash);
      size++;
    }
  }

  boolean contains(LockName name) {
    return hashes.conflicts(hash(name));
  }

  int size() {
    return size;
  }

  private int hash(LockName name) {
    return KeyHashes.access(crc, name.array, name.offset, name.length, true);
  }
}
