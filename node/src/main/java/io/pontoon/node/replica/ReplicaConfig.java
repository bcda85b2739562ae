package io.pontoon.node.replica;

import io.pontoon.node.replica.batch.SessionLimits;

/**
 * Settings of a replica.
 *
 * @param entryBytes commands are gathered in one log entry up to this; a single larger batch has an
 *     entry of its own
 * @param entryBytesMax a batch above this is refused
 * @param underWayMax entries proposed and not yet applied, above which new commands wait to be
 *     gathered in the next one
 * @param waitingBytesMax commands that may wait to be proposed; further ones are refused with
 *     {@code BUSY}
 * @param tailBytes applied entries above which the Raft core is told that it may drop them
 * @param snapshotAfterBytes log since the last snapshot after which a new one is taken, as long as
 *     it is also more than the state itself
 * @param snapshotAfterMillis age of the oldest entry that no snapshot covers after which one is
 *     taken; 0: never
 * @param sessionLimits what the replica logs for all replicas while it leads
 * @param checksumEveryMillis log time between two checksums of a state that changes; 0: only on
 *     request
 */
public record ReplicaConfig(
    int entryBytes,
    int entryBytesMax,
    int underWayMax,
    int waitingBytesMax,
    long tailBytes,
    long snapshotAfterBytes,
    long snapshotAfterMillis,
    SessionLimits sessionLimits,
    long checksumEveryMillis) {}
