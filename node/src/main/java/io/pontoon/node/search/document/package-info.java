/** Reads fields from the hashes and JSON documents of a keyspace, for indexing and for replies. */
package io.pontoon.node.search.document;
