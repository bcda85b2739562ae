/**
 * Scalable Bloom filters and the BF commands. Hashes, sizes and dumped forms are those of Redis,
 * because a filter cannot be rebuilt from its bits.
 */
package io.pontoon.node.command.bloom;
