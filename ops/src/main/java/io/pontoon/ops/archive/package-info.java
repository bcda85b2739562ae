/**
 * The objects of a continuous backup: their names and formats, and the catalog of what can be
 * restored. Called by the archiver, the restore and the command line. Must not know a cluster.
 *
 * <h2>Format</h2>
 *
 * <pre>
 * PREFIX/v1/TIMELINE/log/SEQUENCE-TIME-RUN-RANGE[-flush]
 * PREFIX/v1/TIMELINE/base/SEQUENCE-TIME-RUN/GROUP-PIECE
 * PREFIX/v1/TIMELINE/base/SEQUENCE-TIME-RUN/manifest
 * PREFIX/markers/TIMELINE[-pruned]
 * </pre>
 *
 * <ul>
 *   <li>log: up to 8 MiB of all groups' entries, the cuts and flushes that they complete, the
 *       options at those cuts, and the name and SHA-256 of the previous log object. An idle cluster
 *       writes one a minute.
 *   <li>piece: 8 MiB of a group's snapshot file.
 *   <li>manifest: the pieces' hashes, the log object after which replay begins, and the settings
 *       that it needs. It is written last and deleted first.
 *   <li>marker: the names of the newest log object and of the bases. With {@code -pruned}, the
 *       oldest base that pruning has kept.
 * </ul>
 *
 * <p>Only markers ever change. {@code RUN} is new at each start of the archiver, so a late upload
 * overwrites nothing, and {@code RANGE} grows at each gap. Log objects and manifests begin with the
 * format's version and the cluster version; later releases read them, and earlier ones refuse them.
 *
 * <p>A dump has one auxiliary field {@code pontoon-option-NAME} for each option, which Redis
 * ignores.
 */
package io.pontoon.ops.archive;
