/**
 * The off-heap tables of search indexes and of the label index. They know nothing of fields or
 * queries. Every change costs time in proportion to itself, and returns the memory that it frees.
 */
package io.pontoon.node.store.table;
