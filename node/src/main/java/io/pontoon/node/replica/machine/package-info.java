/**
 * The state machine of a data group: applies entries, expires and evicts keys, writes snapshots.
 *
 * <p>An entry's work is counted in Lua steps, bytes touched and elements examined. Once it has used
 * a budget of some tens of milliseconds, or a batch has 4 MiB of replies to keep, marked commands
 * are deferred; the router resends the oldest first, about as many as the group last executed.
 * Unmarked commands are executed at once: the lane tells its peers every 100 ms that it is busy,
 * and replies that do not fit the batch are fetched like long ones. Plain reads are bounded by the
 * clock instead, at 10 ms for a batch.
 *
 * <h2>Slow commands and large replies</h2>
 *
 * <p>Apply must be deterministic, so a log entry is bounded by counted work instead of time. Once
 * an entry has used its budget, the group defers the commands that the router has marked, and
 * executes the quick ones after them. A router marks a command only if deferring it cannot reorder
 * its connection, and resends deferred commands in rounds, so a flood has one slow entry in flight.
 *
 * <p>Counted work decides only what is deferred, so a prepared transaction commits with the same
 * result under any cluster version. A single command is not cut into slices. The store reports its
 * progress instead, and a lane that has been silent for 20 ms announces a pause. Rejected: ending a
 * script's slice by the work of its calls, because such a slice can outlast its lock.
 *
 * <p>A reserved run continues in other groups, so deferring a part of it would reorder its
 * connection. It is therefore never deferred, and its large replies are held for the router to
 * fetch. For the same reason a script joins such a run only if its source bounds its steps.
 */
package io.pontoon.node.replica.machine;
