/**
 * The commands that are blocked in a group, by key and in order.
 *
 * <p>A leader skips the clients of disconnected routers, and drops their waits after ten seconds.
 * It defers the clients of a router loop that has 4 MiB of unacknowledged replies, so a large entry
 * reaches any number of readers.
 */
package io.pontoon.node.blocked;
