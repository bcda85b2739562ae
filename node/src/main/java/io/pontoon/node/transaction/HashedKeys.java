package io.pontoon.node.transaction;

import io.pontoon.common.command.KeyHashes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that a long transaction has locked on its way, by their hashes: a few bytes for each. A
 * collision makes somebody wait without need, alike on all replicas.
 */
@NullMarked
final class HashedKeys {
  private final KeyHashes hashes = new KeyHashes(0);
  private final CRC32C crc = new CRC32C();
  private int size;

  /** {@code name}: see {@link LockRequest#name}. */
  void add(ByteBuffer name) {
    int hash = hash(name);
    if (!hashes.conflicts(hash)) {
      hashes.add(hash);
      size++;
    }
  }

  boolean contains(ByteBuffer name) {
    return hashes.conflicts(hash(name));
  }

  int size() {
    return size;
  }

  @SuppressWarnings("ByteBufferBackingArray") // names wrap whole arrays
  private int hash(ByteBuffer name) {
    return KeyHashes.access(crc, name.array(), name.position(), name.remaining(), true);
  }
}
