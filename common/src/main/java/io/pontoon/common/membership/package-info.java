/**
 * Who is alive: the port by which nodes and routers ask it, the gossip frames on the peer links,
 * and the Atomix adapter behind the port. Nodes, routers and the simulator use it. Must not know
 * what is done with the answer; it decides nothing by itself.
 *
 * <p>Pontoon adds leave messages to Atomix's SWIM, and declares a suspect dead sooner if its
 * connections are closed, which distinguishes a crash from a pause. The library creates threads, so
 * the simulator uses a substitute.
 *
 * <h2>The path of gossip</h2>
 *
 * <p>Every process probes one other process every 0.4 s, and asks others to probe it if there is no
 * reply. Changes spread by gossip. {@code GossipNetwork} sits between a process and its {@code
 * PeerNetwork}: it extracts {@code GossipFrame}s from the links, and relays frames between routers
 * through a node. {@code AtomixMembership} feeds the results of SWIM into the {@code MemberList},
 * which adds leave messages and broken connections, and backs {@code Membership.members}.
 * Membership only reports: elections and leases depend on {@code NodeHeartbeat} and Raft.
 */
package io.pontoon.common.membership;
