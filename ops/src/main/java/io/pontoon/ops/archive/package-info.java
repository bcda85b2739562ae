/**
 * The objects of a continuous backup: their names and formats, and the catalog of what can be
 * restored. Called by the archiver, the restore and the command line. Must not know a cluster.
 */
package io.pontoon.ops.archive;
