/**
 * The off-heap data structures of a search index. They know nothing of fields or queries. Every
 * change costs time in proportion to itself, and returns the memory that it frees.
 */
package io.pontoon.node.search.table;
