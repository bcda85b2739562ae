/**
 * Locks all groups so that their snapshots show one moment.
 *
 * <p>A group refuses a backup's lock while one of its slots is frozen for a migration, and during a
 * rebalance some group nearly always has one. So the router first asks each leader to freeze no
 * further slot for two seconds, and locks when all report that none is frozen. The pause is not
 * replicated: if a leader loses it, the lock is refused and the router asks again.
 */
package io.pontoon.router.transaction.backup;
