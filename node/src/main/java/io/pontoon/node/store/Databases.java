package io.pontoon.node.store;

import io.pontoon.common.ring.Database;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseMap;
import io.pontoon.node.store.index.DatabaseSizes;
import io.pontoon.node.store.index.ExpiryScan;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** The numbered databases of a keyspace: their sizes, and the names of their keys after swaps. */
@NullMarked
public final class Databases {
  private static final int SAMPLE = 512;

  private final Keyspace keyspace;

  Databases(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The numbered database of a key. */
  public int of(long entry) {
    return map().visible(sizes().of(keyspace.cell(entry)));
  }

  /** Like {@link Keyspace#size}, for one numbered database. */
  public long size(int database) {
    if (map().stored(database) != 0) {
      return sizes().size(map().stored(database), keyspace.hidden());
    }
    long size = keyspace.size();
    for (int other = 1; other < Database.ALL; other++) {
      size -= sizes().size(other, keyspace.hidden());
    }
    return size;
  }

  /** Like {@link KeyExpiry#expiring}, for one numbered database. */
  public long expiring(int database) {
    if (map().stored(database) != 0) {
      return sizes().expiring(map().stored(database));
    }
    long expiring = keyspace.expiry().expiring();
    for (int other = 1; other < Database.ALL; other++) {
      expiring -= sizes().expiring(other);
    }
    return expiring;
  }

  /**
   * The number of hashes with expiring fields in each database. If many keys expire, it is
   * estimated from a sample of them, so that writes need not maintain a counter.
   */
  public long[] withExpiringFields() {
    long[] hashes = new long[Database.COUNT];
    int sampled =
        new ExpiryScan(keyspace.index())
            .expired(
                Long.MAX_VALUE - 1,
                SAMPLE,
                entry -> {
                  if (keyspace.expiry().hasFieldsThatExpire(entry) && of(entry) < Database.COUNT) {
                    hashes[of(entry)]++;
                  }
                });
    Arrays.setAll(
        hashes,
        i ->
            Math.min(expiring(i), hashes[i] * keyspace.expiry().expiring() / Math.max(1, sampled)));
    return hashes;
  }

  /** Exchanges the keys of two databases in constant time. */
  public void swap(int one, int other) {
    keyspace.journals().swapping(map());
    keyspace.databaseMap(map().swapped(one, other));
  }

  /** The name under which a key is stored, which {@link #swap} does not change. */
  public byte[] storedName(byte[] name) {
    return map().storedName(name, 0, name.length);
  }

  /** The database whose prefix is used to store this database's keys. */
  public int stored(int database) {
    return map().stored(database);
  }

  /** The current name of the key that is stored under this name. */
  public byte[] visibleName(byte[] stored) {
    return map().visibleName(stored, 0, stored.length);
  }

  /** Encodes the effect of all {@link #swap} calls for snapshots; empty if there is none. */
  public byte[] write() {
    return map().write();
  }

  /** Restores what {@link #write} wrote, before the snapshot's keys are loaded. */
  public void read(byte[] written) {
    keyspace.databaseMap(DatabaseMap.read(written));
  }

  boolean isRenamed(long entry) {
    return !map().isIdentity()
        && keyspace.type(entry).isKey()
        && of(entry) != sizes().of(keyspace.cell(entry));
  }

  byte[] visibleName(long entry) {
    long cell = keyspace.cell(entry);
    byte[] stored = new byte[Cell.keyLength(cell)];
    NativeMemory.copyOut(Cell.keyAt(cell), stored, 0, stored.length);
    return map().visibleName(stored, 0, stored.length);
  }

  private DatabaseMap map() {
    return keyspace.databaseMap();
  }

  private DatabaseSizes sizes() {
    return keyspace.writer().databases();
  }
}
