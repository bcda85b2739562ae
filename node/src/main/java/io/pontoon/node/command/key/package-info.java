/**
 * Commands for keys of any type and for whole databases: delete, rename, expire, scan, sort and
 * inspect.
 *
 * <h2>The structural check</h2>
 *
 * <p>Replicas execute the same commands, so their checksums cannot show that one value has damaged
 * another. {@code KeyspaceCheck} reads a whole keyspace without changing it. Command tests,
 * simulated worlds and {@code pontoon check} run it; a running node does not.
 *
 * <ul>
 *   <li>ownership: Every page belongs to exactly one value, or is marked to be freed. Slots that
 *       are arriving or have left are skipped.
 *   <li>each value: All pages exist, the order and all counts are right, and the indexes within the
 *       value agree.
 *   <li>bookkeeping: the counts of keys, expiring keys, databases and slots; the bytes of slots and
 *       of the arena; the indexes of keys, expiry times and labels.
 * </ul>
 *
 * <p>Values have no checksums, so a changed element that leaves the structure intact goes
 * unnoticed. In Bloom and cuckoo filters, count-min and top-k sketches, a missing page after the
 * first reads as zeros.
 *
 * <h2>What happens to a damaged key</h2>
 *
 * <ul>
 *   <li>commands: Those that meet the damage get {@code ERR the key "…" is damaged}. Such a write
 *       may have been executed in part, on all replicas alike. Others succeed.
 *   <li>{@code DEL}, {@code UNLINK}, {@code SET}, expiry, eviction, flushes: remove it.
 *   <li>expiry of hash fields: stops for that hash if its expiry times cannot be read.
 *   <li>snapshots and slot moves: carry it as it is.
 *   <li>search: counts an unreadable document as an indexing failure. A query that must load one
 *       fails.
 *   <li>backups, restores from an archive, {@code pontoon recover}: leave out an incomplete or
 *       malformed value, name it in a note, and succeed. A well-formed value with shared pages is
 *       written as it reads.
 * </ul>
 *
 * <p>Pages that no key holds are reported as a note. They only take memory, until {@code FLUSHALL}.
 * {@code pontoon check --json} lists damaged keys under {@code keys.damaged}.
 */
package io.pontoon.node.command.key;
