/**
 * The part of continuous backup that runs on a lane: pausing leaders to get a consistent set of log
 * indexes, reading committed entries, and receiving the archiver's reports. Called by the lane. It
 * must not depend on the object store.
 */
package io.pontoon.node.lane.archive;
