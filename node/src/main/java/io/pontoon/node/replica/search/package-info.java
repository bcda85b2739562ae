/**
 * Keeps a lane's search indexes up to date with its replicas' keys, and runs queries on them in
 * slices. All of it is derived state: applying an entry only marks keys, and never reads an index.
 *
 * <h2>One index for each lane</h2>
 *
 * <p>The replicas of a lane share one index and one graph. With a graph for each group, six groups
 * answered less than half as many vector queries as one. A document belongs to one replica, because
 * two of them can hold different versions of a key while its slot moves. So a move within a lane
 * writes postings again, but the vector inherits its links.
 *
 * <p>The price is that a lane which leads only some of its groups walks through the vectors of the
 * others too. Its walk keeps fewer candidates in proportion, so the recall is about that of one
 * group.
 *
 * <p>While indexing lags, a leader proposes its next entry only when the last one is indexed. It
 * sizes entries for 20 ms of indexing, and its replies tell routers to make their batches as small.
 * Holding back the replies to writes would spare queries that wait, but a query could then miss a
 * value that {@code GET} has returned. An entry waits at most 750 ms, so that routers do not look
 * for another leader.
 *
 * <p>The pages of an arriving slot are inconsistent until a piece leaves nothing more to send. The
 * destination indexes the slot at that moment, and acknowledges the piece afterwards. Only then
 * does the source freeze the slot.
 */
package io.pontoon.node.replica.search;
