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
 *
 * <h2>What the statistics count</h2>
 *
 * <ul>
 *   <li>The commands within {@code MULTI} or a script are counted and logged on their own. {@code
 *       EXEC} is logged only if none of its commands is.
 *   <li>The commands of a {@code MULTI} count in {@code calls} when they are queued, even if it is
 *       discarded; those of a script within it add only their time and failures. Such an {@code
 *       EVAL} may be logged with its SHA-1 instead of its source. Over several groups its time
 *       lacks the calls whose replies it ignores, which run at the commit.
 *   <li>An error within {@code MULTI} or a script counts in {@code failed_calls}, but not in {@code
 *       INFO errorstats}.
 *   <li>Long intervals in which a thread had no processor do not count.
 *   <li>Consecutive calls of one command of constant cost, such as {@code SET}, are timed together
 *       and get equal shares.
 *   <li>Nodes of 0.6.0 and earlier report no times. Their commands count in {@code calls}, but not
 *       in {@code usec}, {@code usec_per_call}, the percentiles or {@code SLOWLOG}.
 * </ul>
 */
package io.pontoon.router.request.state;
