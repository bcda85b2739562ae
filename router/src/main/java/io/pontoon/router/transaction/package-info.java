/**
 * Transactions whose keys are in several groups: the prepare round by which all groups commit or
 * none, and the driver that queues, batches and retries. Must not know connections, nor the order
 * of a client's commands.
 *
 * <p>Transactions of one router loop that wait for the same key are sent as one, so a hot key is
 * locked once for many clients. If some of their watches have failed, the others are sent again.
 * Other conditional transactions travel alone.
 *
 * <p>{@code FLUSHALL}, {@code FLUSHDB} and {@code SWAPDB} lock all keys and execute only at the
 * commit. With everything locked they cannot fail, and undoing them would be expensive.
 *
 * <p>Rejected: executing a part once, instead of as a trial and again at the commit. Even without
 * any undo, that made transactions over six groups only 8 % faster. A follower also needs the
 * trial's replies, to answer a router that retries after a failover.
 *
 * <h2>Two engines</h2>
 *
 * <p>The router has two transaction engines, which share the prepare round and the retries. {@code
 * CommandAttempt} serves commands that are known in advance, such as {@code MSET}: the votes carry
 * their replies, so one round suffices. The planner serves scripts and {@code MULTI} blocks whose
 * commands depend on earlier replies, which it gets from trials.
 *
 * <p>Rejected: only the planner. {@code MSET} would pay for trials, or the planner would need the
 * same shortcut.
 *
 * <h2>The path of an MSET over two groups</h2>
 *
 * <ol>
 *   <li>{@code PathChooser}, {@code PathRunner}, {@code TransactionCoordinator}, {@code
 *       TransactionParts} (router loop): the row is a write, so the path is a transaction. The
 *       client's earlier commands are awaited; then each group gets its part, all in one tick.
 *   <li>{@code LockedKeys}, {@code PreparedTransactions} (lane): applied from the log: the group
 *       locks the keys, executes the commands, records the replies and undoes the changes.
 *   <li>{@code PrepareRound}, {@code Attempt}, {@code Endings} (router loop): all groups have
 *       prepared their parts, which commits the transaction. The client gets its reply, and the
 *       groups are notified.
 *   <li>{@code PreparedTransactions}, {@code LockTable} (lane): the commands are executed
 *       permanently. Commands that waited for the locks run in the same entry, and their replies
 *       are sent separately ({@code LateReplies}, {@code LateCommands}).
 *   <li>{@code TransactionResolver} (lane): only if the router is gone: the leaders query each
 *       other and reach the same outcome.
 * </ol>
 *
 * <p>A client that numbers its writes has its session in one of the groups: {@code NumberedWrites}
 * adds it to the command, and {@code SessionCommands} keep the reply.
 *
 * <p>Commands, {@code MULTI} and planned scripts share one {@code Attempt}, which handles vetoes,
 * failed watches and missing votes; {@code CommandAttempt} and {@code PlannedAttempt} supply its
 * parts. It and backups use {@code PrepareRound}, which checks each change of phase:
 *
 * <ul>
 *   <li>NEW: no group has been asked. Next: LOCKING, PREPARING, ABORTED.
 *   <li>LOCKING: parts are in flight and at least one only holds its keys, so the groups cannot
 *       commit. Next: LOCKED, VETOED, ABORTED, IN_DOUBT.
 *   <li>LOCKED: all parts so far are prepared; the router reads, plans or moves data. Next:
 *       LOCKING, PREPARING, ABORTED.
 *   <li>PREPARING: the last parts are in flight; the groups can commit without the router, so it
 *       may not abort. Next: PREPARED, VETOED, IN_DOUBT.
 *   <li>PREPARED: every group has prepared its part. Next: COMMITTED.
 *   <li>VETOED: a group has not prepared its part and never will. Next: ABORTED.
 * </ul>
 *
 * <p>IN_DOUBT means that a vote is missing: the client gets {@code INDETERMINATE}, and the groups
 * resolve the outcome themselves.
 *
 * <p>When a command needs one group's data in another, {@code TransferChooser} picks single
 * elements, whole values or staging. Large values are staged in pieces: {@code StagingPlan}, {@code
 * StagingCommands}, {@code StagedValues}.
 *
 * <p>Reads of several groups lock only after three failed validations, or below cluster version 6;
 * those of one lane and cycle need none: {@code SnapshotReads}, {@code MarkedParts}, {@code
 * RecentChanges}.
 */
package io.pontoon.router.transaction;
