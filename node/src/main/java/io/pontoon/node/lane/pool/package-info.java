/** All lanes of a node, and the connections that feed them. */
package io.pontoon.node.lane.pool;
