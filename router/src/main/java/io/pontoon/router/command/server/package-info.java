/**
 * The handlers of commands about the connection and the server: INFO, CONFIG, CLIENT, ACL,
 * CONSISTENCY and others.
 *
 * <h2>The cost of INFO, and STATS</h2>
 *
 * <p>The cost of {@code INFO} does not grow with the groups, except for the sections {@code raft},
 * {@code node} and {@code storage}, and for {@code keyspace} while a group has locks or moves
 * slots.
 *
 * <p>{@code STATS} returns a map with the sections {@code storage}, {@code cluster}, {@code
 * migration}, {@code replication}, {@code reads}, {@code rate_limit} and {@code backpressure}.
 * {@code INFO} returns the first three only when they are named, and calls the second {@code node}.
 * {@code sets}, {@code deletes} and the reads are this router's, {@code pending} counts its loop's
 * commands that wait for a group, and {@code stale_reads_detected} its retries at another replica.
 * {@code async_queue} and {@code read_repairs} are always 0.
 *
 * <p>{@code subexpiry} is estimated from up to 512 expiring keys of each group.
 */
package io.pontoon.router.command.server;
