/**
 * JSON documents in a keyspace. A document is its canonical text, so reading it is a copy and it
 * takes as much memory as that text. A value above 2 KiB moves to pages and leaves a reference in
 * its parent: an array or string to a counted tree of leaves, an object to a list of leaves with an
 * index of its names. So reading or changing one value touches a few small pages at any size.
 *
 * <p>Changes collect on the heap and reach the keyspace only at {@code JsonDocument.commit}, which
 * cannot fail. Start with {@code JsonDocument} and {@code JsonNode}.
 *
 * <h2>Design decisions</h2>
 *
 * <p>A document is stored as canonical text, not as a binary tree. Returning it is one copy, and
 * its memory is that of its text even for {@code [0.5,0.5]}, where a tree needs eight bytes a
 * number. Finding a member scans text, but pages bound each scan to 2 KiB.
 *
 * <p>A command collects its edits, rewrites the affected pages on the heap, and stores them last.
 * So no error needs an undo, and a path with many matches rewrites each page once. Time and heap
 * are counted in steps and bytes, so all replicas refuse the same commands.
 *
 * <p>The parser is ours because it runs in apply: an upgraded library could accept other input than
 * the replicas beside it. It also checks canonical input without copying it. The tests compare it
 * with Jackson. JSONPath libraries need a tree on the heap, and cannot be bounded. RE2/J compiles
 * regular expressions, and a lazy DFA matches them in linear time.
 */
package io.pontoon.node.store.json;
