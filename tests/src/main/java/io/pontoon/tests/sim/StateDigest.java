package io.pontoon.tests.sim;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.index.Digest;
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
        machine.keyspace().runningDigest(Digest::hash),
        machine.slots().table().digest(),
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
        || machine.keyspace().digest(Digest::hash).equals(keys);
  }
}
