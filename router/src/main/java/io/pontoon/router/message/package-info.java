/**
 * Subscriptions, keyspace events and client-side caching at one router loop: reads the loop's
 * mailboxes at the groups, and tells the clients concerned. It knows no socket and no dispatcher.
 *
 * <h2>Why mailboxes are replicated</h2>
 *
 * <p>Messages, keyspace events and invalidations are appended to a replicated mailbox for each
 * router loop. The leader sends new notices, and the loop acknowledges them through the log, so
 * delivery is ordered and exactly once through failovers.
 *
 * <p>Channels belong to slot 0 and each shard channel to the slot of its name, regardless of prefix
 * rules. That makes {@code PUBLISH} an ordinary write, and subscriptions move with their slot.
 * Tracked keys are matched in the router, so a tracked read is a plain read.
 *
 * <p>Rejected: router-to-router delivery, which needs an agreement on subscriptions that gossip
 * cannot give; plain channels spread over slots, which would reorder a publisher's messages;
 * tracking tables at the leaders, where every election would flush all caches.
 *
 * <h2>The path of a PUBLISH</h2>
 *
 * <ol>
 *   <li>{@code PubSubCommands}, {@code Requests} (router loop): a step of the pipeline: a write to
 *       the group of slot 0.
 *   <li>{@code MessageCommands}, {@code Mailboxes.post} (lane): every replica appends it to the
 *       mailbox of each router loop that has a subscriber.
 *   <li>{@code NoticeSender.send} (lane): the leader sends it to these loops.
 *   <li>{@code Inbox}, {@code Channels}, {@code Pushes} (their loops): it is encoded once; each
 *       subscriber's socket is written once in the tick.
 * </ol>
 *
 * <p>Keyspace events ({@code KeyspaceEvents}) and invalidations join at step 2, in the group of
 * their key: pub/sub.
 */
package io.pontoon.router.message;
