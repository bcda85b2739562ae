/**
 * What all lanes know about a node's memory, disk and health.
 *
 * <p>Every comparison of fitness is relative, and the bar for a return is higher than that for a
 * handover, so equal nodes do not trade leaderships. An unfit replica's election timer runs at a
 * third of its speed instead of stopping, because it may have the only complete log.
 *
 * <p>While a node is at its limit, leaders send the ranks of 32 sampled keys a group with the node
 * heartbeat. The node picks the rank below which a fifth of its data lies (one in {@code
 * memory.samples}), and asks every leader for the same fraction of its keys below that rank. A
 * leader follows the largest demand of its replicas' nodes, and ignores a replica that lags.
 *
 * <p>Above half of the buffer budget, groups with more than their share drop log tails and reusable
 * buffers, and serve followers from the WAL. Entries that a follower has yet to write are dropped
 * above a quarter of the budget, and the leader resends them. Replicated state can take the whole
 * budget, and other buffers always have half, so that commands which release it still get in.
 */
package io.pontoon.node.lane.capacity;
