/**
 * A lane's share of continuous backup: holds for cuts, reads of committed entries, and the
 * archiver's reports. Called by the lane. Must not know the store or the objects in it.
 */
package io.pontoon.node.lane.archive;
