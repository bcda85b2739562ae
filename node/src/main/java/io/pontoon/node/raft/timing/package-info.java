/**
 * Leases, heartbeat rounds and election jitter.
 *
 * <p>Leases rely on node heartbeats, whose token supports the receiver's leaders for one election
 * timeout. A follower that has heard from a leader does not vote until its node has changed that
 * token and the last support has run out. A leader counts a follower only if it has answered a
 * round that began under the current token, because after a withdrawal or a restart the follower
 * may have voted.
 *
 * <p>A node sends no token while one of its lanes is stalled, or just after a leader there has
 * stopped leading without a successor. The groups then fall back to their own heartbeats, so a
 * missing leader is noticed.
 *
 * <p>A lease uses half of the election timeout after a round of Appends, and five sixths after a
 * node heartbeat. From cluster version 7, a follower that has lost its link to the leader's node
 * waits only that long, so a dead leader is replaced sooner and a slow one still gets the full
 * timeout.
 */
package io.pontoon.node.raft.timing;
