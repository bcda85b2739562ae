package io.pontoon.node.replica.machine;

import io.pontoon.node.store.index.Digest;

/**
 * The digest of a replica's state after applying the log up to an index. Replicas of a group whose
 * checksums of the same index differ have diverged.
 */
public record Checksum(long index, Digest digest) {}
