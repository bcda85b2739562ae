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
 */
package io.pontoon.node.command.key;
