package io.pontoon.node.blocked;

import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.ring.Database;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Indexes, by hash, the keys of blocked commands that name several keys. A write to one such key
 * can wake a command that then uses the others. Owned by the group's lane.
 */
@NullMarked
public final class LinkedKeys {
  private final Map<Integer, Integer> counts = new LinkedHashMap<>();
  private final CRC32C crc = new CRC32C();

  /** Increments ({@code sign} 1) or decrements (-1) the count of each of a command's keys. */
  void count(List<ByteBuffer> keys, int sign) {
    for (ByteBuffer key : keys) {
      count(KeyHashes.accessByName(crc, key.array(), key.arrayOffset(), key.limit(), true), sign);
      // Before cluster version 9, reservations hash a key with its database prefix, so count that
      // form too.
      if (Database.hasPrefix(key.array(), key.arrayOffset(), key.limit())) {
        count(KeyHashes.access(crc, key.array(), key.arrayOffset(), key.limit(), true), sign);
      }
    }
  }

  private void count(int access, int sign) {
    counts.merge(access, sign, (a, b) -> a + b == 0 ? null : a + b);
  }

  /**
   * Whether a key is in this index. {@code access} is the key's hash with a read or write bit; see
   * {@link KeyHashes}.
   */
  public boolean contains(int access) {
    return !counts.isEmpty() && counts.containsKey(access | KeyHashes.WRITE);
  }
}
