package io.pontoon.common.net;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a process from linking with another cluster of the same name. The first cluster ID that the
 * process learns is kept until the process ends. An ID of 0 is unknown: that of a process without a
 * map, or of an earlier release. Thread-safe.
 */
@NullMarked
public final class ClusterIdCheck {
  private final AtomicLong id = new AtomicLong();
  private final boolean learnsFromPeers;

  private ClusterIdCheck(boolean learnsFromPeers) {
    this.learnsFromPeers = learnsFromPeers;
  }

  /** A node belongs to the cluster of its map. */
  public static ClusterIdCheck ofNode() {
    return new ClusterIdCheck(false);
  }

  /**
   * A router belongs to the first cluster that it connects to, so that all its loops get one map.
   */
  public static ClusterIdCheck ofRouter() {
    return new ClusterIdCheck(true);
  }

  /** Sets the cluster ID. Has no effect once an ID is known. */
  public void learn(long clusterId) {
    id.compareAndSet(0, clusterId);
  }

  long id() {
    return id.get();
  }

  /** Handles the ID in the greeting of an authenticated peer. */
  void onGreeting(long theirs) {
    if (learnsFromPeers) {
      learn(theirs);
    }
  }

  boolean isForeign(long theirs) {
    long own = id.get();
    return theirs != 0 && own != 0 && theirs != own;
  }

  String refusal(long theirs) {
    return "it belongs to another cluster of this name, with ID %x instead of %x; %s"
        .formatted(
            theirs,
            id.get(),
            learnsFromPeers
                ? "if the cluster was created anew, restart this process"
                : "give each cluster its own cluster.name, and restart routers of a deleted one");
  }
}
