/**
 * What one client may take from the others: quotas of users and addresses, the share of a long
 * pipeline, and who is refused under overload. Used by {@code router.client}, which acts on what is
 * decided here. Must not know connections or groups; time is an argument.
 *
 * <h2>The share of a long pipeline</h2>
 *
 * <p>The share starts at 32 commands, and grows while the other clients get their replies in time.
 * A reply is late if it takes 1.6 times as long as their usual p99, and each late reply shrinks the
 * share.
 *
 * <p>Some replies are late on a busy machine whatever the share is, so the share has a floor. The
 * floor is the number of commands that the cluster can execute before a reply is late, but at most
 * 1,024. Only replies that take four times that long lower the share further, down to 32.
 *
 * <p>The share is lifted a second after the other clients' last command. {@code
 * pontoon_pipeline_yields_total} counts the pauses.
 *
 * <h2>Overload</h2>
 *
 * <p>A router is overloaded when the mean command delay stays above {@code limit.queue-delay} for
 * ten consecutive 100 ms intervals, or when 256 connections on one loop reach {@code
 * router.deadline} within a second. A burst or an election does not count, nor does the delay while
 * search indexes slow writers down.
 *
 * <p>It then admits only as many busy connections as the cluster can serve within that delay,
 * divided evenly among the users at each address. Commands on the others get {@code BUSY} at once,
 * instead of {@code INDETERMINATE} at the deadline. Each user at each address can always use 16
 * connections on each loop. A router that has just started is slow until its code is compiled, so
 * it allows 512 as long as no command reaches its deadline. {@code pontoon_commands_shed_total}
 * counts refusals.
 *
 * <p>A command's cost is unknown until it runs, so the first wave of a flood of expensive commands
 * is admitted. A group executes that wave in slices, and serves other commands between the slices.
 * Expensive commands that do not fit into a slice wait in the router, and their delay does not
 * count as overload.
 *
 * <p>A pipeline that writes to several groups must keep its order, so each of its runs is executed
 * in one piece. Commands on a connection with {@code CLIENT ORDER GROUP}, and writes above 8 KiB,
 * are not sliced at all. Use {@code limit.user.connections} to bound the size of the first wave.
 *
 * <h2>Estimates for the memory quota</h2>
 *
 * <p>Groups report their sizes five times a second, so deleted data counts for that long. Between
 * reports, a router estimates what each write adds. When the estimates could reach the quota, the
 * connection waits for a new report, for at most a second. This slows down a pipeline of {@code
 * COPY}, {@code ZUNIONSTORE} or {@code FT.CREATE} near the quota.
 *
 * <p>A keyspace can still exceed its quota in three ways:
 *
 * <ul>
 *   <li>Each connection can have one write in flight whose size is not yet known. A JSON path with
 *       many matches, a Bloom filter with a large {@code EXPANSION}, a very deep sketch, or a new
 *       index can add far more than its arguments.
 *   <li>A transaction or a script cannot wait for a report. Its commands get {@code OOM} once their
 *       estimated copies add up to four times the quota plus 16 MiB.
 *   <li>Routers, and the loops of one router, do not know each other's writes until the next
 *       report.
 * </ul>
 *
 * <h2>Token buckets</h2>
 *
 * <ul>
 *   <li>Reconnecting does not refill a bucket. A process remembers the buckets of up to 20,000
 *       users and addresses that have disconnected, and prefers the most active ones.
 * </ul>
 */
package io.pontoon.router.limit;
