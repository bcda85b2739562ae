/**
 * One replica of a group: Raft, keyspace, sessions and waiting clients, run by one lane. Called by
 * {@code lane} only. Must not know threads, sockets or files: it takes batches and messages, and
 * returns replies and writes.
 *
 * <h2>A follower that lags</h2>
 *
 * <ol>
 *   <li>{@code LogRetention} (lane): after a snapshot, the WAL keeps the entries that the follower
 *       lacks.
 *   <li>{@code StoredEntries}, {@code LogFetches} (lane): its next entries have left memory, so the
 *       core asks for them; groups take turns.
 *   <li>{@code WalReader}, {@code SegmentIndex} (files): they are read from the WAL, and travel as
 *       ordinary Appends.
 *   <li>{@code OutgoingSnapshots} (lane): only if the WAL no longer has them: the newest snapshot
 *       is sent, and step 2 follows.
 * </ol>
 *
 * <h2>What the WAL keeps for followers</h2>
 *
 * <p>Followers keep their logs like this too, while a member is absent or joining and for a minute
 * afterwards, because one of them may become the leader. A restart ends the retention. If the
 * leader changes late in a rebuild that takes longer than these limits, a second snapshot is
 * possible.
 *
 * <ul>
 *   <li>a follower that replies: it has them, or the WAL reaches twice its bound and twice the
 *       node's data; sooner on a small disk.
 *   <li>an absent follower: the WAL reaches its bound, or they cost as much as four snapshots: by
 *       default at least 256 MB for each group.
 * </ul>
 *
 * <p>A node that leads no group receives a snapshot at full speed. Others spend at most three times
 * {@code snapshot.disk-share} on it.
 */
package io.pontoon.node.replica;
