/**
 * A router's batches: their form in the log, their sessions and their replies.
 *
 * <h2>Large commands</h2>
 *
 * <p>A log entry must cross a link and a disk well within an election timeout, so a command above
 * 16 MiB is uploaded in pieces, and a last short write executes it. A long reply is fetched in
 * pieces.
 *
 * <p>Executing such a command can silence a lane for longer than an election timeout. The lane
 * announces that, and nodes and routers stop their timers while its connection holds. One
 * announcement counts for at most 10 seconds, and a command that reports progress renews it. Size
 * limits depend on a node's memory, so the leader writes its own into the log, and all replicas
 * refuse the same commands.
 *
 * <h2>Replies that differ between replicas</h2>
 *
 * <p>Some replies differ between replicas, such as a page of {@code SCAN} or an idle time. Sessions
 * keep replies, and their total size decides whether a later write is refused. So such a reply has
 * a fixed charge, and each replica limits its real size locally: above its bound the router must
 * fetch the reply.
 *
 * <p>Rejected: subtracting the differing bytes from a reply's length, which every path that
 * replaces a reply would have to correct.
 */
package io.pontoon.node.replica.batch;
