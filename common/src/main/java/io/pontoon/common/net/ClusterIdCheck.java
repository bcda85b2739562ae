package io.pontoon.common.net;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a process from linking with another cluster of the same name. The first cluster ID that the
 * process learns is kept until the process ends. An ID of 0 means unknown; processes without a
 * cluster map, and earlier releases, have that ID. Thread-safe.
 */
@NullMarked
public final class ClusterIdCheck {
  private final AtomicLong id = new AtomicLong();
  private final boolean learnsFromPeers;
  private volatile BooleanSupplier holdsReplicas = () -> false;

  private ClusterIdCheck(boolean learnsFromPeers) {
    this.learnsFromPeers = learnsFromPeers;
  }

  /** The check for a node, which takes its cluster ID from its cluster map. */
  public static ClusterIdCheck ofNode() {
    return new ClusterIdCheck(false);
  }

  /**
   * The check for a router, which adopts the ID of the first cluster that it connects to, so that
   * all its loops get the same cluster map.
   */
  public static ClusterIdCheck ofRouter() {
    return new ClusterIdCheck(true);
  }

  /** Sets the cluster ID. Has no effect once an ID is known. */
  public void learn(long clusterId) {
    id.compareAndSet(0, clusterId);
  }

  /** Sets how to tell whether this node holds replicas, and so would execute commands. */
  public void holdsReplicasWhen(BooleanSupplier condition) {
    holdsReplicas = condition;
  }

  /**
   * Whether a router with this cluster ID must wait. A cluster serves before it has drawn its ID,
   * and a router of the cluster that had these addresses before must not read or write there.
   */
  boolean isEarlyFor(long routersId) {
    return routersId != 0 && id.get() == 0 && holdsReplicas.getAsBoolean();
  }

  long id() {
    return id.get();
  }

  /**
   * Called with the cluster ID that an authenticated peer has sent. A router adopts it if it has
   * none yet.
   */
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
