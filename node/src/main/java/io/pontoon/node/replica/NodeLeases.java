package io.pontoon.node.replica;

import org.jspecify.annotations.NullMarked;

/** The leases between this node and others, which stand in for the heartbeats of groups. */
@NullMarked
public interface NodeLeases {
  /** For a host without node heartbeats. */
  NodeLeases NONE = new NodeLeases() {};

  /**
   * The support that another node gives this one; times are this node's monotonic nanoseconds.
   *
   * @param since when it began; it has not been withdrawn in between
   * @param until up to when a lease may rely on it
   */
  record Support(long since, long until) {}

  /** What this node has of a node's support; expired if it has none. */
  default Support supportOf(int node, long now) {
    return new Support(now, now);
  }

  /** Whether this node's latest heartbeat to a node has vouched for the leaders here. */
  default boolean vouchesTo(int node) {
    return false;
  }

  /** Whether a node's latest heartbeat has vouched for the leaders there. */
  default boolean isVouchedBy(int node) {
    return false;
  }

  /**
   * Ends the support given to a node so far, or to all nodes for 0. Returns when it was last given.
   */
  default long withdraw(int node, long now) {
    return now;
  }

  /**
   * A leader here has ended without a successor, so followers must not wait on this node's word.
   */
  default void leaderEnded(long now) {}
}
