/** Leases, heartbeat rounds and election jitter. */
package io.pontoon.node.raft.timing;
