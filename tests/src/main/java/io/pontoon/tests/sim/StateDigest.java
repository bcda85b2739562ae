package io.pontoon.tests.sim;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.KeyHash;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** A replica's whole state in a few numbers, which are equal for equal states. */
@NullMarked
record StateDigest(Digest keys, int slots, long stamp, int sessions, Digest bookkeeping) {
  /**
   * The digest of a replica. Hashes only the keys that have changed since the last call for this
   * replica.
   */
  static StateDigest of(Replica replica) {
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return new StateDigest(Digest.EMPTY, 0, replica.machine().stamp(), 0, Digest.EMPTY);
    }
    return new StateDigest(
        machine.keyspace().runningDigest(StateDigest::hash),
        machine.slotsDigest(),
        machine.stamp(),
        machine.sessions(),
        machine.bookkeepingDigest());
  }

  /**
   * Whether a full scan of the replica's keys gives the same key digest as this one, which was
   * computed incrementally. They differ if a key has changed without being marked as changed.
   */
  boolean isConfirmedBy(Replica replica) {
    return !(replica.machine() instanceof KeyspaceStateMachine machine)
        || machine.keyspace().digest(StateDigest::hash).equals(keys);
  }

  @SuppressWarnings("restricted") // The value is in the store's native memory.
  static long hash(long cell) {
    int length = Cell.valueLength(cell);
    // A stub has only the store's hash.
    if (length <= ColdTier.VALUE_BYTES_MAX) {
      return Digest.hash(cell);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(MemorySegment.ofAddress(Cell.valueAt(cell)).reinterpret(length).asByteBuffer());
    long hash =
        KeyHash.of(
            Cell.keyAt(cell), Cell.keyLength(cell), ((long) length << 32) | checksum.getValue());
    return KeyHash.mix(hash + Cell.expireAt(cell)) + Cell.type(cell);
  }
}
