/** The table of entries: cells, buckets, slots and their expiry. */
package io.pontoon.node.store.index;
