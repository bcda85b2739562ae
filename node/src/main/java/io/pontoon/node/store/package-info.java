/**
 * One group's keyspace: keys, values, expiry, memory accounting. Pure and deterministic: the same
 * calls give the same state on every replica. Called by {@code replica} and by the commands. Must
 * not know Raft, files, clocks, threads or sockets.
 *
 * <p>Each slot has small open-addressed tables of 8-byte words: 20 bits of hash and a 44-bit
 * reference to a cell. Tables split by extendible hashing, so growth never moves more than one.
 * Their order follows the hash at every size, which keeps scans valid. A snapshot is such a scan,
 * and keeps the old form of entries that are overwritten ahead of it.
 *
 * <p>A large hash has pages chosen by linear hashing, so a field takes two lookups at any size, and
 * a write at most one split. A large set is a hash without values; up to 512 integers are a sorted
 * array in the cell. A list's pages are under a tree that counts elements, for access by index
 * without a scan. A sorted set has a hash from member to score and a counting tree by score, so
 * {@code ZSCORE} needs no tree search and {@code ZRANK} no scan.
 *
 * <p>A stream has append-only pages with shared field names and delta-encoded IDs, and one tree for
 * the page index, groups, consumers and pending entries; so pages stay full, and pending counts are
 * rank differences. A hash with expiring fields stores a time before each value, and a tree ordered
 * by time. Its key is due at its earliest field, so the normal sweep finds it.
 *
 * <h2>Numbered databases</h2>
 *
 * <p>All 16 databases share one keyspace. A key outside database 0 gets a four-byte prefix: {@code
 * 0xfe}, the database number, and the CRC16 of those two bytes. That prefix has a CRC of zero, so a
 * key has the same slot in every database. {@code SWAPDB} only exchanges two prefixes in a table;
 * migrations and backups see the names that clients use.
 *
 * <p>Rejected: a keyspace for each database, which multiplies the fixed cost of a group; renaming
 * every key in {@code SWAPDB}, which stops a lane for seconds.
 *
 * <h2>Pages</h2>
 *
 * <p>A small value is stored with its key. A large one is split into <em>pages</em>, which are
 * hidden entries of the keyspace. Snapshots, checksums and slot migrations therefore handle large
 * values page by page, with no code for each type.
 *
 * <p>A JSON document is stored as its compact text. An array, object or string above 2 KiB moves to
 * pages of about 768 bytes, and leaves a reference of six bytes in its parent. Arrays and strings
 * have a counted tree over their pages, and objects an index of their names. A large document takes
 * about a fifth more than its text, and an object of many small members 10 bytes more for each.
 *
 * <p>An array keeps its elements in the counted tree of sorted sets, with about five bytes of
 * overhead for each. A vector set has such a tree for its names, and one page for each element.
 *
 * <p>A page is named by its slot, the ID of its value, and its number. Each replica counts the
 * pages under every ID, in about 14 bytes for each large value, and hands out only IDs without
 * pages. So values cannot share pages, whatever the random seeds of their commands.
 *
 * <p>Page boundaries are replicated state. Deleting a large value is immediate; the leader's sweep
 * then frees its pages through the log, 1,024 at a time.
 */
package io.pontoon.node.store;
