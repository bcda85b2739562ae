/**
 * The contents of a search index: its documents, and the terms, tags, numbers and points of their
 * fields. Start with {@code IndexContents}.
 *
 * <h2>The inverted index</h2>
 *
 * <p>Tags, numbers and words are stored off the heap and change in place. A document keeps a small
 * ID, and a record of its terms, so an overwrite or a deletion touches only those terms and frees
 * their memory at once. Postings hold only IDs, as arrays or bitmaps; frequencies and positions are
 * in the document's record. Numbers are in a column for wide ranges and sorting, and in a tree for
 * narrow ranges.
 *
 * <p>A selective query lists the documents of its rarest condition, and tests them against the
 * others. Each test misses the processor's cache, which makes an exact total expensive. So a tag
 * field and a numeric field get a composite index once queries have spent about its cost.
 *
 * <p>Any other query narrows a bitmap of 16,384 documents at a time, and can pause between any two
 * clauses or documents. Its budget counts work, not time, so that the simulator can replay it.
 * Parsing a query and copying a document are not cut into slices; both take time in proportion to
 * what the client sent.
 *
 * <p>Results do not depend on placement. A first round sums the integer counts that scores need. It
 * also collects each group's first 200 terms of a prefix or fuzzy term, which include the first 200
 * of the whole index. A query without words or scores needs no such round, and orders its rows by
 * key.
 *
 * <p>A key may change while a query runs. Its row is then evaluated again in an index of that one
 * key, and spare rows replace those that have left the page. If they do not suffice, the lane ranks
 * more rows.
 */
package io.pontoon.node.search.index;
