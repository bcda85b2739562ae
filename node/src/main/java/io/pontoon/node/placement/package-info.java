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
 *
 * <h2>When groups split and merge</h2>
 *
 * <ul>
 *   <li>adds groups: up to {@code CONFIG SET min-shards N}, which {@code SHARDS ADD} raises. Set it
 *       before a known peak or a bulk load that exceeds one node, because a split slows clients.
 *       Each replica needs 1 MB of {@code memory.buffers-max}, which limits the number of groups.
 *   <li>splits a large group: above {@code placement.group-bytes-max}: an eighth of the smallest
 *       {@code memory.max}, at most 4 GB, and at least 1 GB while every node holds all data.
 *   <li>splits a busy group: after 8 s on a lane above {@code placement.lane-busy} (70%), if
 *       another lane has time: the group splits in two, or into up to twelve if the lane is full. A
 *       lane with many groups instead gives half of its load to new groups. If a split does not
 *       raise the capacity of its groups by a tenth, they are not split again for an hour, or until
 *       the nodes change.
 *   <li>merges groups: when they have stayed below half of the size and a third of the load that
 *       would split them for {@code placement.merge-after} (36 hours), so a daily peak keeps its
 *       groups. A new controller restarts the delay. While a node is leaving, quiet groups merge
 *       without that delay, but never to fewer than six groups, two for each node, or one for each
 *       lane.
 * </ul>
 *
 * <h2>Groups and lanes</h2>
 *
 * <p>A group's lane is its ID modulo the node's lanes. Groups that split for size while packed get
 * IDs of the same lane; other groups use all lanes, and stay there when their leaders gather. Only
 * the groups of one lane act as one.
 *
 * <h2>Steps of the load balancer</h2>
 *
 * <p>This applies while leaders are spread. Load is the work of the commands that a node serves as
 * a leader, per lane. A node is overloaded above 1.2 times the mean and {@code placement.load-min}
 * commands a second.
 *
 * <p>When a node has been overloaded for {@code placement.load-after} (4 s), the controller moves
 * leaders, which copies nothing. After 1.5 times that delay, it exchanges the replica of a busy
 * group for that of a quiet one. After twice the delay, it moves busy slots, unless a group has a
 * {@code SHARDS WEIGHT} above 1. It also exchanges replicas between nodes whose data differs by
 * more than 15%, and spreads replicas and leaders over each node's lanes. {@code REBALANCE PAUSE}
 * stops all of this.
 *
 * <h2>Room on the receiving node</h2>
 *
 * <ul>
 *   <li>Memory: 85% of {@code memory.max}. With an {@code allkeys-…} policy, 100% for replicas, and
 *       105% for slot moves and new groups. A replica that must move may go above that if every
 *       node with a copy is as full already, so that an equal node can replace a full one.
 *   <li>Memory, for balancing: 70%; up to the limit above if the receiver stays emptier than the
 *       sender was.
 *   <li>Disk: free space for twice the new data, the node's largest group, and a tenth of the disk
 *       (at most 1 GiB). A tiered node also needs room for twice its cold values and the new data.
 *   <li>On a tiered node, the capacity takes the place of {@code memory.max}.
 * </ul>
 *
 * <p>A slot larger than 1/256 of {@code memory.max} is counted with its reported size. All other
 * slots of a group are assumed to have the same size. A node that hosts both groups of a moving
 * slot holds it twice, and may then reach 120%. Slot moves exceed 100% only if the source is full
 * too. A node refuses snapshots, and log entries for new replicas, that would take it above 110%.
 */
package io.pontoon.node.placement;
