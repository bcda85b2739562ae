/**
 * Snapshots as checksummed blocks in files: write, read, stream, drop; {@link
 * io.pontoon.node.snapshot.SnapshotStore} is the entrance. Called by {@code replica} and {@code
 * server}. Must not know what the blocks hold.
 *
 * <p>Snapshots of 4 MB or more that the growth of a log triggers take turns with those that free
 * the oldest WAL segment below its bound: after one of N bytes, the next waits until the node has
 * logged N more.
 */
package io.pontoon.node.snapshot;
