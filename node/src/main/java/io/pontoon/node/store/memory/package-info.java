/**
 * Memory outside the heap: cells, size classes and hashing.
 *
 * <h2>Compaction</h2>
 *
 * <p>A slab does not know who refers to its cells, so compaction walks the index and moves the
 * cells that are in the chosen slabs. The walk reads only the tables, and the chosen slabs are
 * those whose cells fit the holes of the others, so a pass needs no extra memory. Search tables
 * register their references for the same walk.
 *
 * <p>The store counts the pages that it has written, and manages cells of up to 256 KiB itself,
 * because the C library keeps freed blocks of that size resident. A chunk gives up its huge pages
 * while it has gaps, or the kernel would fill them again.
 *
 * <p>Rejected: a back reference in every cell, which would cost memory and a write on every path;
 * and counting holes against {@code memory.max}, which would evict keys for memory that is free.
 *
 * <h2>Access and allocation</h2>
 *
 * <p>Keys and values are stored off the Java heap, which saves memory and leaves the collector
 * nothing to scan. They are accessed through {@code sun.misc.Unsafe} if the JVM allows it, because
 * memory segments take the JIT compilers longer. Nodes use ZGC, because the log tails on the heap
 * cause long pauses with other collectors.
 *
 * <p>Values of up to 16 KiB are stored in 64 KiB slabs of one size class each, and longer ones have
 * whole pages of their own. Allocation cannot fail during apply, so the leader checks {@code
 * memory.max} before it proposes a write. A node keeps the collector's soft maximum near its live
 * heap, unless you set {@code -XX:SoftMaxHeapSize}. An idle node returns free heap and allocator
 * memory to the OS.
 *
 * <h2>When a lane compacts</h2>
 *
 * <ul>
 *   <li>The holes exceed an eighth of the node's data, and 8 MB, for a second: compacts in turns of
 *       40 µs, for about a sixth of its time.
 *   <li>The resident store reaches {@code memory.max} and 2.5% of that are holes, or after {@code
 *       MEMORY PURGE}: compacts whenever it has nothing else to do, and for half of its time under
 *       load.
 *   <li>The resident store exceeds {@code memory.max} by 6%, and compaction or running snapshots
 *       can free 4%: also holds back writes that need memory. Routers resend them until their
 *       deadline.
 * </ul>
 *
 * <p>A search index that has lost a third of its documents gives the others lower numbers in the
 * background, so that its tables shrink. An HNSW graph keeps about 50 bytes of each deleted vector
 * for the next one, which only the process's memory shows.
 */
package io.pontoon.node.store.memory;
