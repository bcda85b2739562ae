package io.pontoon.node.store.index;

import io.pontoon.common.ring.Database;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Maps each database to the prefix under which its keys are stored. SWAPDB exchanges two prefixes
 * in this map instead of renaming keys; the keyspace translates names at its boundary. Immutable.
 */
@NullMarked
public final class DatabaseMap {
  public static final DatabaseMap IDENTITY = new DatabaseMap(identity());

  private final byte[] stored;
  private final byte[] visible = new byte[Database.ALL];

  private DatabaseMap(byte[] stored) {
    this.stored = stored;
    for (int database = 0; database < Database.ALL; database++) {
      visible[stored[database]] = (byte) database;
    }
  }

  private static byte[] identity() {
    byte[] numbers = new byte[Database.ALL];
    for (int database = 0; database < Database.ALL; database++) {
      numbers[database] = (byte) database;
    }
    return numbers;
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IllegalArgumentException if it is not a permutation of the databases
   */
  public static DatabaseMap read(byte[] written) {
    if (written.length == 0 || Arrays.equals(written, IDENTITY.stored)) {
      return IDENTITY;
    }
    byte[] sorted = written.clone();
    Arrays.sort(sorted);
    if (!Arrays.equals(sorted, IDENTITY.stored)) {
      throw new IllegalArgumentException("damaged snapshot: its database map is not a permutation");
    }
    return new DatabaseMap(written);
  }

  /** Encodes the map; empty for {@link #IDENTITY}. */
  public byte[] write() {
    return isIdentity() ? new byte[0] : stored.clone();
  }

  @SuppressWarnings("ReferenceEquality") // read() returns the shared IDENTITY instance
  public boolean isIdentity() {
    return this == IDENTITY;
  }

  public DatabaseMap swapped(int one, int other) {
    byte[] next = stored.clone();
    next[one] = stored[other];
    next[other] = stored[one];
    return read(next);
  }

  public int stored(int database) {
    return stored[database];
  }

  public int visible(int storedDatabase) {
    return visible[storedDatabase];
  }

  /** Whether a key with this name is stored under a different name. */
  public boolean renames(byte[] name, int offset, int length) {
    if (isIdentity()) {
      return false;
    }
    int database = Database.of(name, offset, length);
    return stored[database] != database;
  }

  public byte[] storedName(byte[] name, int offset, int length) {
    return Database.renamed(stored(Database.of(name, offset, length)), name, offset, length);
  }

  public byte[] visibleName(byte[] name, int offset, int length) {
    return Database.renamed(visible(Database.of(name, offset, length)), name, offset, length);
  }
}
