package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.store.Keyspace;
import java.util.function.IntPredicate;

/**
 * Removes expired keys, and expired fields of hashes, that no command touches. The leader finds
 * them and names them in the log; every replica removes exactly those of the named keys that have
 * expired by the entry's timestamp, so that all replicas stay identical however their tables are
 * laid out. Of a named hash it removes the fields that have.
 */
final class ExpirySweep {
  private static final int KEYS_MAX = 2048;
  private static final int BYTES_MAX = 256 << 10;

  /** Of all hashes of a sweep together; one that is small loses all that have expired at once. */
  private static final int FIELDS_MAX = 1024;

  private final Keyspace keyspace;
  private final IntPredicate held;
  private final ByteWriter names = new ByteWriter(1024);
  private int count;

  /** {@code held}: the slots that the group holds. */
  ExpirySweep(Keyspace keyspace, IntPredicate held) {
    this.keyspace = keyspace;
    this.held = held;
  }

  /**
   * Adds a sweep to the next entry when there are keys to remove.
   *
   * @param anyway without keys too, since more than keys is freed with each sweep
   */
  void propose(long now, boolean anyway, LogPayload.Builder next) {
    names.clear();
    count = 0;
    keyspace
        .expiry()
        .expired(now - 1, KEYS_MAX, this::name); // a key still exists in its last millisecond
    if (count > 0 || anyway) {
      next.addSweep(count, names.array(), names.length());
    }
  }

  private void name(long entry) {
    int keyLength = keyspace.keyLength(entry);
    if (count > 0 && names.length() + keyLength > BYTES_MAX) {
      return; // the next sweep finds it again
    }
    int start = names.length();
    names.putVarint(keyLength);
    int at = names.extend(keyLength);
    keyspace.readKey(entry, names.array(), at);
    // A key whose slot moves expires once, in the group that holds it: that one tells of it.
    if (!held.test(keyspace.rules().slot(names.array(), at, keyLength))) {
      names.truncate(start);
      return;
    }
    count++;
  }

  /** While a slot moves, pages of a hash may be missing that tell of its fields. */
  private boolean isWhole(long entry, byte[] key, int offset, int length) {
    return entry == Keyspace.ABSENT
        || !keyspace.expiry().hasFieldsThatExpire(entry)
        || held.test(keyspace.rules().slot(key, offset, length));
  }

  /** {@code execution}: at the entry's time. */
  void apply(byte[] payload, int from, int to, int keys, Execution execution) {
    ByteReader names = new ByteReader(payload, from, to);
    int fields = FIELDS_MAX;
    for (int i = 0; i < keys; i++) {
      int keyLength = names.nextLength();
      int at = names.skip(keyLength);
      if (execution.isFollowed()
          ? held.test(keyspace.rules().slot(payload, at, keyLength))
          : isWhole(
              keyspace.find(payload, at, keyLength, Long.MIN_VALUE), payload, at, keyLength)) {
        fields -= execution.changes.removeExpired(payload, at, keyLength, fields);
      }
    }
  }
}
