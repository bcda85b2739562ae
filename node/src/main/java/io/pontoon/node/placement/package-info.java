/**
 * Where everything should be, as changes that are asked of the map; and how what is becomes what
 * the map says, in steps that are each safe by themselves. Called by {@code lane} and by whoever
 * leads the meta group. Pure; must not know threads, links or disks, nor how liveness is found out.
 *
 * <p>While clients are active, only as many slots move at once as complete in an eighth of a
 * second, in runs between two groups. More would only queue, and keep their slots frozen.
 *
 * <p>Leaders sample slots, and report 128 quantiles of their busiest and largest groups. Splits and
 * load moves edit the ring directly. Groups that the controller adds or merges take or give slots
 * without moving any between the others. {@code SHARDS ADD}, {@code REMOVE} and {@code WEIGHT} even
 * out the whole ring by the weights again.
 *
 * <p>No balancer may worsen an earlier one, so a leader moves for load only in an exchange that
 * keeps the counts, and bytes are evened out by followers.
 *
 * <h2>Placement by capacity</h2>
 *
 * <p>A node's demand is the sum of the sizes of all groups that the map places on it, so moves in
 * flight count without bookkeeping that a new controller would lack. A leaving replica frees
 * nothing until it is gone. Eviction never makes room for a repair, because that would delete data
 * to add a copy. See the limits.
 *
 * <h2>Placement by load</h2>
 *
 * <p>Load is counted, not timed: a command counts 1, plus its kilobytes and its steps. A timed load
 * would differ between nodes and grow as batches thin out, so each move would change the figures
 * that caused it. Processor time decides only whether a lane is full, which spreads leaders and
 * splits groups, and the alert for a hot slot. A full lane hides how much load waits, so it splits
 * into many groups at once.
 *
 * <p>The balancers have an order, and none may worsen an earlier one: counts on nodes, counts on
 * lanes, then load and bytes. A move must also leave its receiver 10% below the sender. These rules
 * prevent oscillation.
 *
 * <p>Rejected: storing each replica's lane in the map. A group's lane stays its ID modulo the
 * node's lanes, which routers compute for redirects, and placement chooses groups that fit the
 * lanes.
 */
package io.pontoon.node.placement;
