/**
 * Snapshots as checksummed blocks in files: write, read, stream, drop; {@link
 * io.pontoon.node.snapshot.SnapshotStore} is the entrance. Called by {@code replica} and {@code
 * server}. Must not know what the blocks hold.
 *
 * <p>Snapshots of 4 MB or more that the growth of a log triggers take turns with those that free
 * the oldest WAL segment below its bound: after one of N bytes, the next waits until the node has
 * logged N more.
 *
 * <h2>Snapshots during a long script</h2>
 *
 * <p>The state of a long script cannot be encoded. So while one runs, or waits for a lost majority,
 * a required snapshot is a copy of the previous one followed by the log entries since. Loading it
 * applies those entries. A plain snapshot replaces it when the script has ended.
 *
 * <h2>When a group takes a snapshot</h2>
 *
 * <ul>
 *   <li>its log since the last one exceeds both {@code snapshot.after-bytes} and its data: a
 *       snapshot then costs no more than the log that it replaces.
 *   <li>applying that log took 50 to 250 ms more processor time than plain commands would, and
 *       eight times as long as a snapshot takes: a restart would execute the same scripts again.
 *   <li>it holds the oldest segment, and the WAL is four times as large as such groups and as
 *       {@code snapshot.after-bytes}: an idle group must not keep the whole log.
 *   <li>it holds the oldest segment of a WAL above {@code wal.bytes-max}: the bound; by default
 *       twice the node's data, at least 1 GB.
 * </ul>
 *
 * <p>At a restart, one thread for each processor loads the snapshots of its groups and replays
 * their committed entries. It streams the log, so a node needs memory only for its data.
 */
package io.pontoon.node.snapshot;
