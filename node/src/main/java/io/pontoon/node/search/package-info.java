/**
 * A search index of one lane. It is derived from the keys of the lane's groups, and pure: time
 * comes in as a value, and budgets count work. Start with {@code SearchIndex}.
 *
 * <h2>Why not Lucene or JVector</h2>
 *
 * <p>Neither can share a lane. Lucene's merges and JVector's removal of deleted nodes take seconds,
 * and cannot be cut into slices. Both libraries also build their indexes on the heap. Background
 * threads would hide the pauses, but the simulator could not replay them.
 */
package io.pontoon.node.search;
