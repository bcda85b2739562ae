/**
 * Cold values: those of one keyspace that are in scratch files, and the port through which a
 * keyspace shares a node's memory. Must not know keys' names, types' layouts or commands.
 *
 * <p>A cold value leaves a stub in its cell. Reading it returns an address in a read-only mapping,
 * so the code of the types is the same for hot and cold values. Only a write copies a value back.
 * Which values are cold is local to a replica, and appears in no reply, snapshot or checksum.
 *
 * <p>Values become cold only at <em>safe points</em>, where nobody holds a handle or an address:
 * after each write call, log section and snapshot block, and between a lane's cycles. Files are
 * deleted only there too. A single command that exceeds its allowance continues in writable mapped
 * files, which become ordinary cold files at the next safe point.
 *
 * <p>The sweep walks the index, so files are in the order in which snapshots and slot moves read
 * them. It also rewrites the values of files that are less than half alive.
 */
package io.pontoon.node.store.cold;
