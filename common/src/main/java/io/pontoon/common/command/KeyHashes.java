package io.pontoon.common.command;

import io.pontoon.common.ring.Database;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * A set of keys by their hashes, each either read or written. A collision only makes two keys look
 * like one, which reports a conflict that does not exist. Not thread-safe.
 *
 * <p>An <i>access</i> is a key's hash with {@link #WRITE} in its lowest bit; it is never 0.
 */
@NullMarked
public final class KeyHashes {
  public static final int WRITE = 1;

  private int[] table;
  private int size;

  public KeyHashes(int expected) {
    table = new int[Integer.highestOneBit(Math.max(expected, 4)) * 4];
  }

  /**
   * Encodes a read or write of a key as an access: its hash and the write bit. {@code crc} is
   * scratch space.
   */
  public static int access(CRC32C crc, byte[] key, int offset, int length, boolean write) {
    crc.reset();
    crc.update(key, offset, length);
    int hash = (int) crc.getValue() & ~WRITE;
    return (hash == 0 ? 2 : hash) | (write ? WRITE : 0);
  }

  /**
   * Like {@link #access}, but hashes the key's name without its database prefix. A transaction's
   * lock covers a key name in all databases. A pipeline's reservation uses this hash to cover the
   * same keys.
   */
  public static int accessByName(CRC32C crc, byte[] key, int offset, int length, boolean write) {
    int prefix = Database.prefixLength(key, offset, length);
    return access(crc, key, offset + prefix, length - prefix, write);
  }

  public void add(int access) {
    int at = find(access);
    size += table[at] == 0 ? 1 : 0;
    table[at] |= access;
    if (size * 2 > table.length) {
      int[] old = table;
      table = new int[old.length * 4];
      for (int each : old) {
        if (each != 0) {
          table[find(each)] = each;
        }
      }
    }
  }

  public void addAll(KeyHashes others) {
    for (int access : others.table) {
      if (access != 0) {
        add(access);
      }
    }
  }

  /** Whether the set has the same key, and at least one of the two accesses is a write. */
  public boolean conflicts(int access) {
    int found = table[find(access)];
    return found != 0 && ((found | access) & WRITE) != 0;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public void clear() {
    if (size > 0) {
      Arrays.fill(table, 0);
      size = 0;
    }
  }

  private int find(int access) {
    int mask = table.length - 1;
    int at = (access >>> 1) & mask;
    while (table[at] != 0 && (table[at] ^ access) >>> 1 != 0) {
      at = (at + 1) & mask;
    }
    return at;
  }
}
