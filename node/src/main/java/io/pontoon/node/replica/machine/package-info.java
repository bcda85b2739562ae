/**
 * The state machine of a data group: applies entries, expires and evicts keys, writes snapshots.
 *
 * <p>An entry's work is counted in Lua steps, bytes touched and elements examined. Once it has used
 * a budget of some tens of milliseconds, or a batch has 4 MiB of replies to keep, marked commands
 * are deferred; the router resends the oldest first, about as many as the group last executed.
 * Unmarked commands are executed at once: the lane announces its silence every 100 ms, and replies
 * that do not fit the batch are fetched like long ones. Plain reads are bounded by the clock
 * instead, at 10 ms for a batch.
 */
package io.pontoon.node.replica.machine;
