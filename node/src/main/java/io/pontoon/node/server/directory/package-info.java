/**
 * What a node's data directory says about the node and the cluster, and the check for an old copy.
 *
 * <h2>Old copies and clones</h2>
 *
 * <p>An old copy of a directory has the right ID. So each node announces its run and its synced WAL
 * position once a second, and its peers store that and return it in the first frame of each
 * connection. Only synced positions count, so a crash never looks like an old copy. Rejected:
 * relying on the leader's match index, which a new leader does not have, and which is also ahead
 * after a power failure with {@code wal.fsync: everysec}.
 *
 * <p>A clone has the same files as a node that has moved, so a starting node looks for a running
 * original. Rejected: requiring a flag for a new address, which pods get by themselves.
 */
package io.pontoon.node.server.directory;
