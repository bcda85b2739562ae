package io.pontoon.ops.transfer.key;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A set of keys that keeps only a hash of 64 bits for each. Not thread-safe. */
@NullMarked
public final class KeySet {
  private long[] table = new long[1 << 8];
  private int size;

  /** Returns whether the key is new. */
  public boolean add(long database, byte[] key) {
    return add(hash(database, key));
  }

  public void addAll(KeySet other) {
    Arrays.stream(other.table).filter(hash -> hash != 0).forEach(this::add);
  }

  private boolean add(long hash) {
    if (size >= table.length / 4 * 3) {
      long[] old = table;
      table = new long[2 * old.length];
      Arrays.stream(old).filter(kept -> kept != 0).forEach(kept -> table[place(kept)] = kept);
    }
    int place = place(hash);
    boolean isNew = table[place] == 0;
    table[place] = hash;
    size += isNew ? 1 : 0;
    return isNew;
  }

  public boolean contains(long database, byte[] key) {
    return size > 0 && table[place(hash(database, key))] != 0;
  }

  public int size() {
    return size;
  }

  private int place(long hash) {
    int place = (int) (hash >>> 32) & (table.length - 1);
    while (table[place] != 0 && table[place] != hash) {
      place = (place + 1) & (table.length - 1);
    }
    return place;
  }

  private static long hash(long database, byte[] key) {
    long hash = Digest.HASHER.hashBytesToLong(key) + database * 0x9e3779b97f4a7c15L;
    return hash == 0 ? 1 : hash;
  }
}
