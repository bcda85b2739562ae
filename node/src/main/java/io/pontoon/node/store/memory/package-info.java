/** Memory outside the heap: cells, size classes and hashing. */
package io.pontoon.node.store.memory;
