/**
 * A lane's share of continuous backup: holds for cuts, reads of committed entries, and the
 * archiver's reports. Called by the lane. It must not depend on the object store.
 */
package io.pontoon.node.lane.archive;
