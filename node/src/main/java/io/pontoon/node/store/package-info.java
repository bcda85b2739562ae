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
 */
package io.pontoon.node.store;
