package io.pontoon.node.run;

import io.pontoon.common.command.KeyHashes;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a key may have changed after a log index. False positives are possible, but no
 * false negatives. Nothing is recorded before the first query, so followers pay nothing. Owned by
 * the group's lane.
 */
@NullMarked
public final class RecentChanges {
  private static final int BUCKETS = 4096;

  /** Recording stops after this many entries without a query. */
  private static final int IDLE_ENTRIES = 100_000;

  private final CRC32C crc = new CRC32C();

  /**
   * For each hash bucket, the hash of the key that changed last. The next field has the log index
   * of that change, and the latest index at which any other key of the bucket changed.
   */
  private int[] keys = {};

  private long[] indexes = {};
  private long entry;
  private long askedAt;

  /** Changes up to this log index were not recorded, so any key may have changed until then. */
  private long floor = Long.MAX_VALUE;

  /** Sets the index of the log entry to which the following changes belong. */
  public void entry(long index) {
    entry = index;
    if (keys.length > 0 && index - askedAt > IDLE_ENTRIES) {
      reset();
    }
  }

  /** Forgets everything, as when the state is replaced by a snapshot. */
  public void reset() {
    keys = new int[0];
    indexes = new long[0];
    floor = Long.MAX_VALUE;
  }

  public void changed(byte[] key, int offset, int length) {
    if (keys.length == 0) {
      return;
    }
    int hash = KeyHashes.access(crc, key, offset, length, false);
    int at = bucket(hash);
    if (keys[at] != hash) {
      keys[at] = hash;
      indexes[2 * at + 1] = indexes[2 * at];
    }
    indexes[2 * at] = entry;
  }

  public void allChanged() {
    floor = Math.max(floor, entry);
  }

  /** Call before {@link #isChanged}; {@code applied} is the replica's applied index. */
  public void track(long applied) {
    askedAt = applied;
    if (keys.length == 0) {
      keys = new int[BUCKETS];
      indexes = new long[2 * BUCKETS];
      floor = applied;
    }
  }

  /** Whether the key of an access may have changed in an entry after {@code index}. */
  public boolean isChanged(int access, long index) {
    int hash = access & ~KeyHashes.WRITE;
    int at = bucket(hash);
    return floor > index || indexes[keys[at] == hash ? 2 * at : 2 * at + 1] > index;
  }

  private static int bucket(int hash) {
    return (hash >>> 1) & (BUCKETS - 1);
  }
}
