/**
 * Lanes: the duty cycle that runs replicas, their inbox and outboxes, and the wire format of Raft
 * messages. Called by {@code server}. Must not know what a command does, nor decide anything that
 * Raft decides.
 *
 * <p>At each tick, a lane sends each node one message with its groups' new commit indexes.
 *
 * <p>A node with one lane writes and syncs the WAL on that lane, which saves two thread wake-ups
 * for each commit. Writes above 1 MiB, and all writes after a sync slower than 20 ms, go to the
 * WAL's thread so that heartbeats continue. With several lanes that thread does all the writing.
 * Lanes that share a processor cost more than they gain, so there is at most one for each.
 *
 * <p>A lane usually holds leaders and followers. Before it syncs only its leaders' entries, it
 * polls its sockets up to three times within 0.3 ms, so that one sync also covers the entries that
 * other nodes send for the same pipeline. Followers acknowledge first and apply later; while a
 * leader of the lane waits for a commit, they postpone up to two entries. A backlog of less than 4
 * KiB waits for the next tick or read, so that a group's state is loaded into the CPU cache once
 * for several entries.
 *
 * <h2>Batches for followers</h2>
 *
 * <p>A busy leader sends each entry at once only to the followers that a majority needs. The others
 * get batches every {@code raft.batch-interval}, which saves them syncs and messages, or sooner at
 * 256 KiB or when a read, {@code WAIT} or a leadership transfer needs them. If a preferred follower
 * stalls, or the leader's disk is the slowest, writes take up to one interval longer; a read at
 * {@code ANY} can be that much older.
 *
 * <p>Rejected: a timer that waits for more commands, since the disk's latency is already the
 * batching window; lanes that take turns writing, which makes batches smaller.
 *
 * <h2>The cost of many groups</h2>
 *
 * <p>With many groups, a cycle has few commands for each. Its time then goes to cache misses on
 * each group's state, spread over hundreds of objects.
 *
 * <p>Rejected: one record for the entries of all groups in a cycle. Encoding, sending, storing and
 * acknowledging them separately is only a tenth of the processor time with 24 groups. Also rejected
 * is applying an entry while the disks sync. Even without the undo journal that it would need,
 * applications ran at 0.96 to 1.06 of their rate, because the WAL then needs its own thread.
 *
 * <h2>At a node's own client port</h2>
 *
 * <p>A node can serve cluster-aware clients directly: {@code ops} starts the router's code in the
 * node's process, on the lanes' event loops, with one port for each lane. {@code Redirects} sends a
 * client to the lane that owns its key, and all steps of a command then run on one thread. {@code
 * NodeLink.flush} calls {@code LaneConnection.onFrame} through the {@code LocalNetwork}, without a
 * socket. Pending replies are sent before the lane writes the WAL, which it does when its thread is
 * otherwise idle ({@code Scheduler.executeLast}). Sessions, retries and consistency levels work as
 * in a router, so a group that has moved to another node is still served until the client follows
 * the redirect.
 */
package io.pontoon.node.lane;
