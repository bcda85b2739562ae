/**
 * The FT commands: a loop's copy of the catalog, queries over all slots, and one handler for each
 * command. It knows no connection, so the same handlers serve MULTI and scripts.
 *
 * <h2>Indexes over all groups</h2>
 *
 * <p>The definitions of all indexes are the value of one hidden key. So locks, undo, slot
 * migration, backups and the archive need no code for them, and a flush drops them in the same
 * transaction as the keys. Replicated state in every group would need a transaction over all groups
 * for each change, and a way into each new group.
 *
 * <p>Routers cache that value. Each query sends the cached revision to the key's group, which
 * confirms it in the same round. Groups get a copy through their logs, by which every replica
 * builds its indexes before it is asked. The copy is only a hint: each query carries its
 * definition.
 *
 * <p>A change travels as a patch with the checksum of its result, so the logs grow only by what has
 * changed. A group whose copy does not fit the patch gets the whole value. One key for each index
 * would save copying the value in memory, but a query could no longer confirm everything by one
 * revision.
 *
 * <p>An index is derived from the keys, and applying an entry never reads it. A write only marks
 * its key. The index reads the current value later, so it needs no old values and no undo. It does
 * not read keys that a long script has changed in place. One pass over the keys fills all indexes
 * that lack them.
 *
 * <p>A large document is copied at once and then indexed in slices, during which its index admits
 * no query. When the heap for search is full, it is finished in one piece instead. For eviction,
 * each key is charged its share of the indexes' memory. Free rows of an index and deleted vectors
 * under repair do not count, because evicting more keys would not free them.
 *
 * <p>A router sends each lane one request with its groups, and the lane proves a read at each of
 * them. While slots move, the request also has their slots. A group then answers for those that it
 * serves and names the others, which the router asks of their new owners. At {@code STRONG} a query
 * first waits for the transactions that are prepared under its prefixes, since their clients may
 * have their replies already. It is not a snapshot of all groups.
 *
 * <p>The router drives a query by repeating its request, and each request gets a millisecond of the
 * lane, or up to ten if it has waited that long. So a query whose client has left stops by itself,
 * and any replica can start it again. The lane runs such steps and the updating of indexes in
 * turns, and reads its sockets in between. An index does not change while a query is in progress on
 * it. So if a long query delays the indexing that others wait for, it starts again as sixteen
 * shorter queries, between which the index is updated. If a follower falls behind, the turns get
 * longer.
 *
 * <p>A transaction or script that searches locks all keys. Its earlier writes are executed in
 * place, as those of a long script are, and only its own query may index them. A trial with undo
 * would index and remove them again for each slice.
 *
 * <h2>Synonyms, dictionaries and suggestions</h2>
 *
 * <p>Synonyms and spelling dictionaries are in the hidden key too. Redis adds a term for each
 * synonym group to the documents, and so rebuilds the index after a change. Here the router adds
 * the synonyms of a query's words to its arguments, so groups need no list and no rebuild.
 *
 * <p>A change of the hidden key is a record that is appended to it, and the key is written anew
 * when the records exceed an eighth of it or 128 KiB. Routers and groups apply only the records
 * that they lack. Patching the encoded value kept the logs small, but every replica copied the
 * whole value, so bulk definitions took quadratic time. A key for each list would need its own
 * rules for flushes, backups and the revision that queries check.
 *
 * <p>A suggestion dictionary is stored as a sorted set of case-folded texts, in which a prefix is a
 * range. A trie that knows the best score below each node would read less for a short prefix, but
 * would need its own pages and tests.
 *
 * <h2>The path of an FT.SEARCH</h2>
 *
 * <ol>
 *   <li>{@code SearchHandlers}, {@code SearchCall}, {@code CatalogCache} (router loop): the
 *       client's earlier commands are awaited; the query is parsed with the cached definition.
 *   <li>{@code SlotQuery}, {@code GroupSlots} (router loop): each lane gets a {@code QueryStep}
 *       with its groups, again and again until it has answered.
 *   <li>{@code ReplicaSearch}, {@code LaneSearch} (lane): the step is proved as a read at each of
 *       these groups, and waits for its turn.
 *   <li>{@code RunningQuery}, {@code QueriedGroup} (lane): prepared transactions end, and each
 *       group's {@code Feed} puts its changed keys into the lane's {@code LiveIndex}; then the
 *       query is evaluated in slices.
 *   <li>{@code SlotQuery}, {@code SearchRounds} (router loop): slots that have left are asked of
 *       their new owners, and the results are merged.
 * </ol>
 *
 * <p>For {@code FT.AGGREGATE}, each lane runs the steps up to the first {@code SORTBY} or {@code
 * GROUPBY} ({@code GroupAggregation}), and the router the rest ({@code RouterAggregation}); {@code
 * Cursors} keeps unread rows. In {@code MULTI} or a script, {@code PlannedPort} first locks all
 * keys.
 */
package io.pontoon.router.search;
