/**
 * The whole cluster in one thread, from one seed: real nodes and routers over simulated clocks,
 * disks, network and chance, clients that remember what they saw, faults drawn in advance, and
 * invariants checked after every step. {@link io.pontoon.tests.sim.run.Simulation} is the entrance,
 * for tests and for {@code pontoon simulate}. Must not touch the machine's own clock, files or
 * threads.
 *
 * <h2>What a world checks</h2>
 *
 * <ul>
 *   <li>Raft: after every step: one leader in a term, leader completeness, log matching,
 *       state-machine safety.
 *   <li>Replicas: equal digests of all keys, including documents and filters, and of expiry times,
 *       sessions and locks, at equal indexes; the digest follows the changed keys, and a walk over
 *       all keys confirms it at every 512th index and at the end.
 *   <li>Stores: the structural check finds nothing: on each replica at those walks and after it
 *       installs a snapshot, on leaders after a round with large values, and on the reference
 *       keyspace after every round.
 *   <li>All data commands: commands drawn from the command table, alone and in pipelines,
 *       transactions, scripts and functions, have a serial order in which one keyspace gives the
 *       same replies and the same final state.
 *   <li>Commands of routers: the {@code FT} commands and the label queries of time series return
 *       what follows from the client's earlier writes; a {@code TEMPORARY} index deletes all its
 *       documents at once, no other key, and not early unless a node's wall clock has jumped.
 *   <li>Key access: no command touches a key outside its {@code KeyReach}.
 *   <li>Single keys: every history is linearizable, and refused writes have no effect; a history
 *       that is too hard to check fails the world.
 *   <li>Transactions: no dependency cycle among list appends; totals in strings and JSON documents
 *       are constant; Bloom filters that are written together agree; moved items are in exactly one
 *       place.
 *   <li>Blocking commands: each element is delivered once or still stored, except in the documented
 *       cases; no early nil; no wait is left behind.
 *   <li>Pipelines: no cycle among dependencies, real time and each connection's order, also with
 *       keys that expire, {@code SORT} patterns and {@code BLMOVE}; messages arrive once and in
 *       order.
 *   <li>Reservations and locks: a reserved batch enters the log under its reservation, unless a
 *       disruption, a new leader or a timeout has ended that; no waiting batch passes a
 *       reservation; all keys are never granted while one is held.
 *   <li>Scans: every complete {@code SCAN} and every {@code KEYS} returns all keys that existed
 *       throughout.
 *   <li>Consistency levels: each read meets its level.
 *   <li>Expiry: no key expires early or late, or returns, while wall clocks jump.
 *   <li>Placement: with {@code maxmemory}, no eviction and no {@code OOM}; if placement is the only
 *       fault, no error from a move. A command that is in flight beside a lock of all keys may time
 *       out, so such locks end after a third of these worlds. With full buffers, a command for a
 *       locked key may get {@code BUSY}.
 *   <li>Memory limit: a key disappears only if a leader has named it for eviction, and its history
 *       is checked up to then; a {@code volatile-} policy spares keys without a TTL; a refused
 *       write has no effect.
 *   <li>Upgrades: {@code UPGRADE FINISH} is refused while a node is old, and succeeds in the end.
 *   <li>Users: a router never returns to an earlier revision of a user; a denied write has no
 *       effect; every router gets the last change.
 *   <li>Messages: messages and events arrive once and in order, or the connection ends; no tracked
 *       key stays stale.
 *   <li>Archives: while the store fails or loses objects and the archiver is killed, a restore to a
 *       random time is the history at the last point up to it, or is refused for a pause or for
 *       damage that the verification reports; acknowledged flushes are listed, and each base
 *       replays to the next.
 *   <li>Search: against a scan of all documents: each acknowledged match is returned once, and no
 *       aborted or overwritten version; every index becomes complete; with the default deadline, a
 *       query fails only if a fault has hit a majority, a router, or arbitrary links.
 *   <li>Availability, in worlds with {@code outages}: while one zone, host or link has failed,
 *       every router that could be served is, and the others are not ready.
 *   <li>Liveness: after the faults end, groups answer within 15 simulated seconds, and replicas and
 *       placement converge within 120; a process is restarted only if it and all nodes that it
 *       knows have new addresses.
 *   <li>Tiering: hot and cold replicas have equal digests and checksums; a node with a damaged cold
 *       file stops before it uses the value, and restarts without a quarantine; at the end each
 *       cold file has a stub, the node's sums equal what its keyspaces hold, and {@code FLUSHALL}
 *       leaves only the catalogs' files; a start without tiering leaves none.
 *   <li>Hygiene: no unexplained stop and no buffer leak.
 * </ul>
 *
 * <h2>What a seed draws</h2>
 *
 * <p>In a world with faults, each node draws its numeric settings anew at every start, as in a
 * rolling change, and compacts its memory every few seconds. About half of the worlds have nodes
 * with two or four lanes. The fault {@code lane-stall} stops one lane or router loop right after a
 * clock read, also in the middle of a tick, while the process's other threads go on.
 *
 * <p>Each seed draws its own cluster size, faults and workloads, which makes a <em>mixed</em>
 * world; {@code mvn verify} runs a short one. A third of them are the default cluster: three nodes,
 * one group at first, {@code auto-shards} and packed leaders. In 15%, placement is the only fault,
 * and 45% have checked pipelines. Naming any of them, as with {@code --pipelines}, gives all worlds
 * the same; {@code --help} lists them. {@code --keep-going} ends with a count for each kind of
 * failure. Every run prints how often its worlds reached each rare event, such as a slot move
 * during {@code SWAPDB}; a mixed run of 500 simulated minutes or more fails if a count is zero.
 *
 * <p>{@code --faults all} leaves out these faults, which must be named. Mixed worlds draw all of
 * them but {@code clock-beyond}.
 *
 * <ul>
 *   <li>{@code auto-shards}: The controller splits and merges groups, mostly at thresholds that a
 *       small world reaches.
 *   <li>{@code packed-leaders}: One node leads all groups if it can.
 *   <li>{@code maxmemory}: Most data lies in two slots, and the limit stays a quarter above the
 *       data.
 *   <li>{@code volatile-eviction}, {@code allkeys-eviction}, {@code out-of-memory}: {@code
 *       maxmemory} falls below the data for some seconds, with a policy of that kind or {@code
 *       noeviction}. Worlds with {@code allkeys-eviction} leave out the clients whose checks need
 *       every key.
 *   <li>{@code upgrade}: The cluster is founded at the previous cluster version. Its processes are
 *       restarted one by one, while an operator repeats {@code UPGRADE FINISH}. Old processes run
 *       today's code, and only announce the old version.
 *   <li>{@code users}: An operator changes and deletes users while clients work as them.
 *   <li>{@code messages}: Clients subscribe to channels, shard channels and keyspace events, and
 *       track keys.
 *   <li>{@code archive}, {@code search}: These add the clients for continuous backup, and for
 *       search and label queries.
 *   <li>{@code tiering}: At most starts a node has tiering, with limits so low that short values go
 *       cold, commands overflow into files, and files are collected. The other faults of its disk
 *       apply to those files too.
 *   <li>{@code cold-rot}, {@code cold-read-failure}: Bits flip in cold files, or their reads fail.
 *   <li>{@code small-disks}: After the history, nodes get small disks and small memory. A client
 *       fills them while nodes are killed and slots move, and then deletes all keys, after which
 *       the cluster must take writes again.
 *   <li>{@code clock-beyond}: Clocks break their assumption, so stale {@code STRONG} reads are
 *       expected.
 * </ul>
 *
 * <p>To bound the cost of a world, all clients pause together while their mean rate exceeds 2,000
 * replies a second. The first ten seconds do not count.
 */
package io.pontoon.tests.sim;
