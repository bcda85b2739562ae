/**
 * JSON documents in a keyspace. A document is its canonical text, so reading it is a copy and it
 * takes as much memory as that text. A value above 2 KiB moves to pages and leaves a reference in
 * its parent: an array or string to a counted tree of leaves, an object to a list of leaves with an
 * index of its names. So reading or changing one value touches a few small pages at any size.
 *
 * <p>Changes collect on the heap and reach the keyspace only at {@code JsonDocument.commit}, which
 * cannot fail. Start with {@code JsonDocument} and {@code JsonNode}.
 */
package io.pontoon.node.store.json;
