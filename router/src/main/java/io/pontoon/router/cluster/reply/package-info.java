/**
 * Replies and failures as the router sees them, and the heap that replies may take.
 *
 * <p>{@link LargeLimits} bounds that heap for the router as a whole. A reply is counted in three
 * steps.
 *
 * <ol>
 *   <li>A node sends replies unasked only up to the router's inline limit, which falls to zero when
 *       the heap is crowded. It holds the others and announces their lengths.
 *   <li>The router fetches a held reply once it has reserved heap for it. The sink's {@link
 *       ReplyConsumer} says how many copies that takes, and whether the reply is next for its
 *       client. The parts of one request share a {@link HeldReplies} account.
 *   <li>Whoever keeps a reply beyond the call that delivers it counts it: in an account, in the
 *       client's {@link ParkedBytes}, or as taken heap until the socket has it.
 * </ol>
 *
 * <p>A reply that arrives unasked and cannot be kept is dropped. A read is then repeated or
 * refused. A write gets INDETERMINATE, because the groups may have executed it.
 *
 * <p>{@link ReplyComposer} combines parts without copying them. Streaming a reply from the nodes to
 * the client was rejected: a node that fails halfway would leave a reply that can be neither
 * completed nor replaced by an error. Ceasing to read a node's socket was rejected too, because the
 * replies that would free the heap come through the same socket.
 */
package io.pontoon.router.cluster.reply;
