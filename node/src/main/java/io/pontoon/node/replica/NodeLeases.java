package io.pontoon.node.replica;

import org.jspecify.annotations.NullMarked;

/** The leases between this node and others, which replace the heartbeats of single groups. */
@NullMarked
public interface NodeLeases {
  /** The leases of a host that has no node heartbeats. */
  NodeLeases NONE = new NodeLeases() {};

  /**
   * The lease support that another node gives this one. Times are this node's monotonic
   * nanoseconds.
   *
   * @param since when the support began, without a withdrawal since then
   * @param until how long a lease may rely on it
   */
  record Support(long since, long until) {}

  /** The support that this node has from another node; an expired one if there is none. */
  default Support supportOf(int node, long now) {
    return new Support(now, now);
  }

  /**
   * Whether this node's latest heartbeat to a node confirmed that this node's leaders are alive.
   */
  default boolean vouchesTo(int node) {
    return false;
  }

  /**
   * Whether heartbeats to a node bypass much other data, behind which small messages may be late.
   * They do so only while probes show that the link carries large packets.
   */
  default boolean isBypassed(int node) {
    return false;
  }

  /** Whether a node's latest heartbeat confirmed that its leaders are alive. */
  default boolean isVouchedBy(int node) {
    return false;
  }

  /**
   * Withdraws this node's support for the leases of another node's leaders, or of all nodes if
   * {@code node} is 0. Returns the time at which support was last given.
   */
  default long withdraw(int node, long now) {
    return now;
  }

  /**
   * Called when a leader on this node has stopped without a successor, so that its followers stop
   * trusting this node's heartbeats.
   */
  default void leaderEnded(long now) {}
}
