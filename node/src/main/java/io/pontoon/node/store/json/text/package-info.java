/**
 * JSON as canonical text: compact, with unique member names, the fewest escapes and the shortest
 * numbers. It is the form in which documents are stored and returned. Knows no keyspace.
 */
package io.pontoon.node.store.json.text;
