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
 * leader of the lane waits for a commit, they postpone up to two entries.
 */
package io.pontoon.node.lane;
