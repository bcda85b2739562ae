/**
 * Measures the links from nodes and routers to nodes, so that leaders can move to where everyone
 * can use them. Each process runs one {@code LinkMonitor}. It probes the nodes, exchanges {@code
 * LinkReport}s with them, and publishes a {@code LinkView}. The view gives each node a {@code
 * Reach}, which is part of its fitness to lead. It also names the routers whose transactions a node
 * need not wait for. Nothing here affects safety.
 *
 * <h2>Design decisions</h2>
 *
 * <p>Gossip cannot do this job. It calls a node alive if any member reaches it, and so hides
 * exactly the faults of single links.
 *
 * <p>Probes have a connection of their own. Some are padded to find links that drop large packets,
 * and such a packet blocks its TCP connection for good. The same connection carries a copy of the
 * node's heartbeats while much data is sent on the others.
 *
 * <p>A report travels in the probes and their replies. A node relays it to the node that it
 * complains about, because the reporter cannot reach that one. The controller takes no part, since
 * the broken link may be its own.
 *
 * <p>Routers do not forward commands through followers. That would keep a router served without
 * moving a leader, but would add a second path for every kind of request. A router that no member
 * can serve reports that it is not ready instead.
 */
package io.pontoon.common.probe;
