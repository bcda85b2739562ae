/**
 * The index of one vector field: vectors outside the heap, exact search, and an HNSW graph (Malkov
 * and Yashunin) with deletion. Everything that can take long is resumable and counts its work, so
 * the package needs no clock and no thread. Start with {@code VectorIndex}.
 *
 * <h2>Design decisions</h2>
 *
 * <p>A new vector is pending: queries compare with it directly until background work has linked it
 * into the HNSW graph. Equal vectors share one node, since linked copies would crowd each other out
 * of the lists. A query scans instead of walking the graph if it has few candidates, or if its walk
 * has cost as much as the scan. A deleted node guides walks until a sweep over all lists has
 * replaced the links to it.
 *
 * <p>A graph is saved to a file of its own whenever enough of it is new. A load recognizes nodes by
 * the hash of their vector, so the file may be of any age, and needs neither keys nor a log index.
 *
 * <p>A walk waits mostly for memory. So a graph stores long {@code FLOAT32} cosine vectors with the
 * upper 16 bits of all elements first, and walks read only that half. Short distances and all
 * results use the whole vector. A wide walk over vectors of 512 or more elements first reads a
 * quarter of each neighbor, and skips those that are clearly too far.
 *
 * <p>The SIMD and scalar kernels add in the same order, so a distance has the same bits on every
 * node. The Vector API is very slow before it is compiled; a thread warms it up on first use while
 * the lanes use the scalar kernels. It is loaded at run time, because {@code --add-modules} prints
 * a warning at each start and does not work with {@code java -jar}.
 */
package io.pontoon.node.search.vector;
