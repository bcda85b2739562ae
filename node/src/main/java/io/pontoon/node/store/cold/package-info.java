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
 * <p>Values of any length can go cold. A short one gains its length less the 14 bytes of a stub's
 * body, so it must be idle for longer. A <em>long</em> one, of 1 MiB or more, has a hash for each
 * block, so that reading a part costs only that part, and replies read it from its file. If a write
 * finds no memory for its copy, that copy stays in a writable file until it is idle ({@code
 * MappedCells}). It has no hashes meanwhile, like a value in memory.
 *
 * <p>The sweep walks the index, so files are in the order in which snapshots and slot moves read
 * them. It also rewrites the values of files that are less than half alive.
 *
 * <h2>The path of a cold read</h2>
 *
 * <ol>
 *   <li>When a batch of reads arrives, {@code ReadQueue} shows it to the state machine. {@code
 *       BatchPrefetch} picks the keys whose values the commands need, and {@code ColdPrefetch}
 *       looks them up. For each stub, {@link ColdValues#prefetch} starts a disk read without
 *       waiting, so the reads of all batches of a lane's cycle overlap. While recent reads have
 *       needed no cold value, this is put off until a command of the batch loads one.
 *   <li>When Raft grants the reads, {@code BatchExecutor.read} executes them. A command, such as
 *       {@code GET} in {@code StringCommands}, asks {@code Keyspace} for the value as usual.
 *   <li>{@code EntryWriter.valueAt} is the one place that tells a stub from a hot cell. For a stub
 *       it calls {@link ColdValues#load}, which waits until the bytes are in the page cache, checks
 *       their hash, and returns their address. Further loads in the same batch skip both steps.
 *   <li>Each load also predicts the next ones. {@link ReadAhead} detects a walk in file order, such
 *       as a snapshot's, and {@code ColdPrefetch} a walk over the pages of one large value. A
 *       {@link ColdBatch} reads those pages in the order of the files.
 * </ol>
 *
 * <p>The other parts of tiering are in three packages. {@code node.store} has the stubs' owner
 * {@code Tiering} and its sweep, {@code node.store.memory} the overflowing cells, and {@code
 * node.tier} the files and the budget that all keyspaces of a node share.
 */
package io.pontoon.node.store.cold;
