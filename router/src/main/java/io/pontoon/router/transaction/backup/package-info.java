/**
 * Locks all groups so that their snapshots show one moment.
 *
 * <p>A group refuses a backup's lock while one of its slots is frozen for a migration, and during a
 * rebalance some group nearly always has one. So the router first asks each leader to freeze no
 * further slot for two seconds, and locks when all report that none is frozen. The pause is not
 * replicated: if a leader loses it, the lock is refused and the router asks again.
 *
 * <h2>The path of a backup</h2>
 *
 * <ol>
 *   <li>{@code BackupCommands}, {@code BackupPreparation}, {@code SlotMigrations.pause}: every
 *       group answers, and its leader freezes no further slot.
 *   <li>{@code BackupCut}: a transaction locks all keys of all groups.
 *   <li>{@code BackupSnapshots}, {@code ReplicaSnapshots}: each group's leader begins its snapshot,
 *       and the locks are released.
 *   <li>{@code BackupFile}, {@code SnapshotExport}: the caller fetches the snapshots and writes
 *       their keys into a dump.
 * </ol>
 */
package io.pontoon.router.transaction.backup;
