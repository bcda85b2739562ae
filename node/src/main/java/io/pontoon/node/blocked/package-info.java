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
 * <p>Rejected: waiting in the router, where a push wakes every client and the network decides the
 * order; locking the key until the notified client answers, which stalls the queue for a round
 * after every push.
 */
package io.pontoon.node.blocked;
