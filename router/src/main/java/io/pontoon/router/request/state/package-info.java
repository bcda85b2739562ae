/**
 * One connection's settings, transaction and limits.
 *
 * <h2>Timing commands</h2>
 *
 * <p>The replica that replies times each batch, and appends the times to the replies. Routers of
 * earlier releases never read that far, so no cluster version is needed. The router keeps the logs
 * and statistics, because only it knows the client, and the whole of a command over several groups.
 *
 * <p>Reading the clock for each command would cost several percent of a pipelined {@code SET}. So
 * consecutive calls of one command of constant cost share an interval, which ends early when the
 * counted work of one is large. An interval above a millisecond is capped by the thread's processor
 * time, since otherwise every pause of a busy machine would log an innocent command.
 *
 * <p>Rejected: a slow log on each node, which would know neither clients nor whole commands;
 * sampling, which misses the one slow command.
 *
 * <h2>The path of a measurement</h2>
 *
 * <p>The lane's {@code ExecutionTimer} appends {@code BatchTimes} to the replies of each batch. In
 * the router, {@code Batch.deliver} gives them to the {@code Timing} of each command's sink. A
 * command with several parts gets a session of its own, {@code ClientSession.timedBy}, which times
 * every sink that is sent through it. {@code CommandTiming} sums the parts and the router's own
 * work, and {@code SlowCommands} counts and logs the result.
 */
package io.pontoon.router.request.state;
