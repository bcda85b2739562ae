/**
 * Backup files and their directory.
 *
 * <h2>Limits of a backup</h2>
 *
 * <ul>
 *   <li>A backup works while slots, replicas, leaders and prefix rules change. It delays slot moves
 *       briefly (from cluster version 7), and keeps trying for a minute. It fails if a group does
 *       not answer within {@code router.deadline}.
 *   <li>If a node stops or a replica moves before its snapshot is fetched, the backup starts again,
 *       at most four times. Nodes drop a snapshot that is unread for two minutes.
 *   <li>Two backups can run at once. The second waits for up to a minute until the first one's
 *       snapshots are written.
 *   <li>The command fetches four snapshots at a time, and stages them beside the file.
 * </ul>
 */
package io.pontoon.ops.backup;
