package io.pontoon.tests.sim;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.KeyHash;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Describes a replica's whole state in a line that is equal for equal states. */
@NullMarked
final class StateDigest {
  /** From this length on, the processor's CRC instruction is faster than the store's hash. */
  private static final int LONG_VALUE_BYTES = 512;

  private StateDigest() {}

  static String of(Replica replica) {
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return Long.toString(replica.machine().stamp());
    }
    return machine.keyspace().digest(StateDigest::hash)
        + " "
        + machine.slotsDigest()
        + " "
        + machine.stamp()
        + " "
        + machine.sessions()
        + " "
        + machine.bookkeepingDigest();
  }

  @SuppressWarnings("restricted") // The value lies in the store's native memory.
  static long hash(long cell) {
    int length = Cell.valueLength(cell);
    if (length < LONG_VALUE_BYTES) {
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
