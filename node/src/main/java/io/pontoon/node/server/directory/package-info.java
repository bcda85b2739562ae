/**
 * What a node's data directory says about the node and the cluster, and the check for an old copy.
 */
package io.pontoon.node.server.directory;
