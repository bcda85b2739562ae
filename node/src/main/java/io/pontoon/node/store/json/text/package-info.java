/**
 * JSON as canonical text: compact, with unique member names, the fewest escapes and the shortest
 * numbers. It is the form in which documents are stored and returned. This package does not depend
 * on the keyspace.
 */
package io.pontoon.node.store.json.text;
