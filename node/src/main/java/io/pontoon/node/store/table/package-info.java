/**
 * The off-heap tables of search indexes and of the label index. They do not depend on fields or
 * queries. Each change takes time proportional to its size, and releases unused memory.
 */
package io.pontoon.node.store.table;
