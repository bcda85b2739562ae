/**
 * Vector sets and their commands. The stored value has no graph: each replica derives its own,
 * which serves only replies that are allowed to differ between replicas.
 *
 * <h2>Design decisions</h2>
 *
 * <p>A vector set stores names, vectors and attributes, and each replica derives a graph with
 * {@code node.search.vector}. A replicated graph would make every {@code VADD} cost a search inside
 * apply, and would freeze the algorithm, because old entries must replay as they did. The price is
 * a second copy of the vectors, and a file that spares a restart the rebuild.
 *
 * <p>The value has a digest of its vectors, and so has the graph. A search uses the graph only if
 * both are equal, and otherwise reads the stored vectors. So rollbacks and slot moves cannot make
 * it return an element that is gone.
 *
 * <p>Redis bounds a filtered walk by default, and so misses rare matches. Here a replica caches a
 * summary of each filtered field in a column, and scans that faster than such a walk runs. Results
 * are checked against the stored attributes. Rejected: Redis's default bound, which would lose
 * results that earlier releases return; caching the matches of a filter, whose constants vary.
 *
 * <p>Each slice of a long search is a new execution of its command, which the router repeats. So
 * locks, expiry, slot moves and consistency levels need no code for it. Rejected: holding the reply
 * at the node, which would delay the other reads of its batch.
 *
 * <p>A script can store a dump, so the links in it must be the same on all replicas. They come from
 * a single-level graph over short hashes of the vectors. Rejected: building an HNSW graph for each
 * dump, which takes far longer and would freeze that algorithm too.
 */
package io.pontoon.node.command.vector;
