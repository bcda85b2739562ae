/**
 * Reads an archive: finds a point, replays the groups up to it, and verifies objects. Called by the
 * command line and the simulator. Must not know a running cluster.
 */
package io.pontoon.ops.archive.restore;
