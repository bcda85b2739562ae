/**
 * The ClusterMap: which nodes, groups and replicas there are and which group owns each slot, as one
 * immutable value with an epoch. Everyone holds a copy. Pure; must not know how it is agreed on or
 * spread.
 *
 * <p>The meta group's leader is the only source of map changes. It sends each as a patch, and a
 * process that has missed one asks any node. The leader also distributes the list of nodes that are
 * down, since most nodes have no link on which to notice it.
 *
 * <h2>Links and map distribution</h2>
 *
 * <p>Above 16 nodes, a node keeps links only to the meta group and to the nodes that share a group
 * with it, because a failover must not wait for a connection. Other links open on demand. The meta
 * group's leader sends changes of the map as patches.
 */
package io.pontoon.common.topology;
