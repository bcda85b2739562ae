/**
 * The index of one vector field: vectors outside the heap, exact search, and an HNSW graph (Malkov
 * and Yashunin) with deletion. Everything that can take long is resumable and counts its work, so
 * the package needs no clock and no thread. Start with {@code VectorIndex}.
 */
package io.pontoon.node.search.vector;
