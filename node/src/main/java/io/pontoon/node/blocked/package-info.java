/**
 * The commands that are blocked in a group, by key and in order.
 *
 * <p>A leader skips the clients of disconnected routers, and drops their waits after ten seconds.
 * It defers the clients of a router loop that has 4 MiB of unacknowledged replies, so a large entry
 * reaches any number of readers.
 *
 * <h2>Why blocked clients are replicated</h2>
 *
 * <p>A blocked command is replicated state. A write to its key executes it in the same log entry,
 * and the reply is kept until the router acknowledges it. So each element goes to one client,
 * regardless of leader changes, and nothing polls. The acknowledgement travels with the next write,
 * so a job for a blocked worker takes two log entries: its push and the next pop.
 *
 * <p>The router returns undelivered elements, because only it knows whether the client received
 * them. A client blocked on several groups is queued in each; a group notifies the first client in
 * its queue, which pops with a separate command. One element is left for each notified client. A
 * stream has no cheap count of undelivered entries, so the later consumers of a consumer group wait
 * until the notified one has read, for at most half a second.
 *
 * <h2>Pops over several groups in fewer rounds</h2>
 *
 * <p>A notification and a separate pop cost two round trips more than a pop in one group. So while
 * rounds are slow, each wait carries the pop for its group's keys ({@code StoredPops}). The group
 * executes it only in an entry that <em>grants</em> it, and only when the client's turn comes, so
 * the order of the queue is unchanged. A leader predicts the turn when it proposes a write to the
 * key ({@code EarlyPops}). Only one group at a time may have a grant:
 *
 * <ul>
 *   <li>If one lane leads all groups, the router gives it a token ({@code PopTokens}). The lane
 *       lends the token to the entry with the push, which then pops too. If the turn comes
 *       unpredicted, as with a transaction's commit, the lane returns the token to the router.
 *   <li>Otherwise the leader hints the router, which picks one group and sends {@code claim_pop}
 *       while the push is being replicated. That saves one round trip.
 * </ul>
 *
 * <p>A token lives only in its lane's memory. If it is not returned, as after a leader change, the
 * router sends {@code revoke_pop} to all groups before it pops by itself or replies nil.
 *
 * <h2>Rejected alternatives</h2>
 *
 * <p>Letting every group pop and putting back the surplus, because other clients would see elements
 * vanish and return; an ordinary pop after a hint, which could overtake an earlier client if the
 * prediction is wrong; waiting in the router, where a push wakes every client and the network
 * decides the order; locking the key until the notified client answers, which stalls the queue for
 * a round after every push.
 */
package io.pontoon.node.blocked;
