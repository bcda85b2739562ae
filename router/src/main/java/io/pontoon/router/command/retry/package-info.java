/**
 * The handlers for exactly-once retries: CLIENT SESSION with its numbered writes, and CLIENT
 * OUTCOME.
 *
 * <h2>Client sessions</h2>
 *
 * <p>A client session is a hash in a hidden database, changed atomically with each numbered write.
 * As an ordinary key it already survives failovers, snapshots and migrations, and expires. Opening
 * a session fences its earlier connections.
 *
 * <p>Rejected: storing replies beside each write's keys, where nobody could list or remove them; a
 * number in each command, which no client library could send; storing the reply at the commit,
 * where a router crash would lose it.
 */
package io.pontoon.router.command.retry;
