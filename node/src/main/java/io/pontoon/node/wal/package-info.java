/**
 * One log for all groups of a node: segments, group commit, recovery; {@link
 * io.pontoon.node.wal.Wal} is the entrance. Called by {@code lane} and {@code server}. Must not
 * know Raft's rules, nor what the entries mean.
 *
 * <p>The WAL has no index of its entries. A segment is indexed for all groups when a follower first
 * needs it, and a cache of 8 MB holds such indexes, so writes pay nothing and the heap does not
 * grow with the log. To keep entries for a follower, a replica only postpones the record that
 * truncates its log behind a snapshot.
 *
 * <p>A segment starts with a header of 64 bytes: magic, version, node, cluster, segment number, the
 * end of the previous segment, a salt and a CRC. A checkpoint follows, with the term, vote,
 * snapshot mark, metadata, last index and settled index of each group. Then come the group commits,
 * each a {@code SYNCED} record and the entries and states of all groups. The remainder holds zeros,
 * or the old contents of a recycled file. {@code Segment} and {@code Record} define the bytes.
 *
 * <p>A file is zero-filled in advance, so syncs write no metadata; while syncs average 16 KiB or
 * more it is only reserved, because the zeros would double the bytes written. It is named only
 * after its header and checkpoint are synced. Recovery rewrites and syncs the log's tail first,
 * since after a failed sync it may exist only in the page cache.
 *
 * <p><b>Rejected:</b> beginning a sync before the last has ended. With syncs and round trips of 2
 * ms, an unsafe prototype gained at most 14 %. A safe version would also have to pad each group
 * commit to a page, because syncs that share a page wait for each other.
 */
package io.pontoon.node.wal;
