/**
 * {@code pontoon simulate --scale}: counts the messages, bytes, sockets and rounds of a cluster,
 * and models a cluster that is too large for the full simulator. {@link
 * io.pontoon.tests.scale.ScaleRun} is the entry point.
 *
 * <p>Up to 30 nodes, the mode {@code full} also has real Raft, replicas and disks, and the
 * simulator's substitute for gossip. In the mode {@code model}, the meta group commits each
 * request, a group's first running voter leads it, and all moves of a round end together. Gossip is
 * probes and syncs of estimated size, sent over the real links. Nodes above the 30th share one copy
 * of the map, to fit into memory.
 */
package io.pontoon.tests.scale;
