/**
 * The archiver: it takes cuts, copies the groups' logs and takes bases. It reaches the cluster, the
 * store and the clock through ports, so the simulator runs it too. Called by the command line.
 */
package io.pontoon.ops.archive.run;
