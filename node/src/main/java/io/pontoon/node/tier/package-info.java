/**
 * What all lanes of a node share for tiering: the memory budget that decides when values go cold,
 * and the directory of scratch files. It implements the store's ports, and tools use it too. Must
 * not know replicas or lanes.
 */
package io.pontoon.node.tier;
