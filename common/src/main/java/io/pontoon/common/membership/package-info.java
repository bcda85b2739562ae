/**
 * Who is alive: the port by which nodes and routers ask it, the gossip frames on the peer links,
 * and the Atomix adapter behind the port. Nodes, routers and the simulator use it. Must not know
 * what is done with the answer; it decides nothing by itself.
 *
 * <p>Pontoon adds leave messages to Atomix's SWIM, and declares a suspect dead sooner if its
 * connections are closed, which distinguishes a crash from a pause. The library creates threads, so
 * the simulator uses a substitute.
 */
package io.pontoon.common.membership;
