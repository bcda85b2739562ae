/**
 * The space that other writers leave on a node's volume.
 *
 * <p>Only a node knows its reserve, so it announces that in a small file of the host's temporary
 * directory. Rejected: a fixed share of every volume, which would refuse backups on volumes without
 * a node; asking the cluster, which cannot tell whether a node's volume is the writer's.
 */
package io.pontoon.ops.disk;
