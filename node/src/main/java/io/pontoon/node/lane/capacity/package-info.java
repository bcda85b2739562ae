/**
 * What all lanes know about a node's memory, disk and health.
 *
 * <p>Every comparison of fitness is relative, and the threshold for returning leadership is higher
 * than that for a handover, so equal nodes do not trade leaderships. An unfit replica's election
 * timer runs at a third of its speed instead of stopping, because it may have the only complete
 * log.
 *
 * <p>While a node is at its limit, leaders send the ranks of 32 sampled keys per group with the
 * node heartbeat. The node picks the rank that separates the coldest fifth of its data (one in
 * {@code memory.samples}), and asks every leader for the same fraction of its keys below that rank.
 * A leader follows the largest demand of its replicas' nodes, and ignores a replica that lags.
 *
 * <p>Above half of the buffer budget, groups with more than their share drop log tails and reusable
 * buffers, and serve followers from the WAL. Entries that a follower has yet to write are dropped
 * above a quarter of the budget, and the leader resends them. Replicated state can take the whole
 * budget, and other buffers always have half, so that commands which release state are admitted.
 *
 * <h2>Catch-up and buffers</h2>
 *
 * <p>A lagging follower catches up from the WAL.
 *
 * <p>Buffers that are replicated state cannot be limited by each node for itself, because replicas
 * would diverge. A leader whose node is short of heap writes the group's share into the entry, and
 * all replicas apply that.
 *
 * <p>Rejected: longer log tails in memory, which multiply with the groups; slowing a group's writes
 * for a lagging follower, which lets one slow node slow the cluster; a fixed share for each group,
 * which starves a busy group among hundreds of idle ones.
 *
 * <h2>A full disk</h2>
 *
 * <p>{@code DiskSpace} keeps a reserve for the snapshots of all groups, for cold files and for the
 * log of deletions. A batch is admitted to that reserve by its {@code DiskEffect}. If it mixes
 * deletions with other writes, or has a script, the entry's {@code Allowance} says that the disk is
 * full, and all replicas refuse the writes that add data. A script goes on once it has deleted or
 * moved something, and is undone if it then adds more than a little. Moves and scripts stop when
 * they have added data or used their part of the reserve; deletions leave only the space of
 * snapshots that are being written.
 *
 * <p>A short follower takes entries that add data only if its group cannot commit without it.
 * Otherwise it lags, and gets a snapshot once the data has shrunk.
 *
 * <p>With tiering, the reserve can take a second copy of all cold values, which removals may
 * rewrite, and each entry bounds what one write may copy or pad. If apply still finds neither
 * memory nor disk space, its lane waits in {@code NodeTier.awaitRoom}. It reads nothing meanwhile,
 * so it first names successors for its groups and tells the routers why.
 *
 * <p>Without tiering, an entry bounds the same by the machine's memory. Heartbeats carry each
 * node's room, and an entry states the least among its live replicas. Each group has a share of it.
 * A leader claims the estimate of a larger batch at all those nodes in {@code GrowthClaims}, and
 * {@code GrowthLimit} measures at apply what is really added. A script that exceeds the share is
 * undone, and its router plans it, so that the leader can estimate it.
 *
 * <p>Rejected: admitting small batches, since a small command can copy a large value; keeping
 * deletions out of the space for a snapshot that has not begun, since it may never begin.
 *
 * <h2>Giving up leadership</h2>
 *
 * <p>Heartbeats carry each node's {@code Fitness}, and each leader decides for itself. A decision
 * by the controller would be slower, and would depend on a meta group whose leader may be the unfit
 * node. The map keeps its preferred leader, so the usual transfer brings leadership back.
 *
 * <h2>Eviction</h2>
 *
 * <p>Above {@code memory.max}, each leader samples keys and names the victims in a log entry. Reads
 * bypass the log, so only the leader knows the access pattern, and replicas that chose for
 * themselves would diverge. Logging accesses would make every read a write.
 *
 * <p>The coldest keys may all be in a group that another node leads. So a full node compares
 * samples from all its groups' leaders, and chooses one threshold of coldness. It asks each leader
 * to evict the same fraction of its keys that are colder than that.
 *
 * <p>{@code maxmemory} is a limit for the whole cluster, and each node computes its own share of it
 * from the sizes that leaders announce. A node must react within a tick of a burst, and also while
 * the meta group has no majority.
 *
 * <p>Rejected: shares from the controller, which would arrive a load report and a log entry late.
 * Its reports also come from different moments, so it would need the same rules against counting a
 * moving slot twice. Also rejected are the same share from every group, which evicts hot keys
 * beside a group of cold ones, and judging other groups by their local followers, which see no
 * reads.
 *
 * <p>Clients delete keys by their idle time, so it must never be too long. A replica therefore
 * notes until when it may have missed reads, and reports no idle time from before that. Followers
 * send their leader the keys that they read, in the Raft frame of the same cycle, up to a budget;
 * above it they declare all keys used. Putting reads into the log was rejected, because it would
 * make them as expensive as writes.
 *
 * <h2>When a node gives up its leaderships</h2>
 *
 * <ul>
 *   <li>Its disk is full: at once. To a node that: accepts writes, if a majority has disk space.
 *   <li>It has reached {@code memory.max} with {@code noeviction}; until it is below 95%: at once.
 *       To a node that: is below 90% of its limit.
 *   <li>Its last three WAL syncs took 40 ms or more each, or one hangs: after 1 s. To a node that:
 *       syncs at least four times as fast.
 *   <li>It is {@code catching-up}: after 1 s. To a node that: has caught up.
 *   <li>It is rebuilding its search indexes: after 1 s. To a node that: has its indexes and has
 *       caught up.
 *   <li>Routers or replicas cannot use it, or only slowly: after 1 s. To a node that: has a better
 *       {@code Reach} in that group, as {@code common.probe} measures it.
 * </ul>
 */
package io.pontoon.node.lane.capacity;
