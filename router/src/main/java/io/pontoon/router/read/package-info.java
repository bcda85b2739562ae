/**
 * Consistency levels of reads: their syntax, session tokens, and the near cache. Used by {@code
 * router.client}, {@code router.command} and {@code router.cluster}. Must not know connections, nor
 * how replies are sent.
 *
 * <h2>Reads that wait</h2>
 *
 * <ul>
 *   <li>A read whose keys are locked polls the replicas for 50 ms, and then queues for the lock at
 *       the leader. At {@code ALL}, a reply over 64 KiB still needs a moment without a lock, and
 *       can time out.
 *   <li>A read fails after two replicas have left it unanswered. That can happen in the first
 *       seconds of a partition, until gossip suspects the unreachable nodes.
 * </ul>
 */
package io.pontoon.router.read;
