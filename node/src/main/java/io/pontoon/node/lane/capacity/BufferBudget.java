package io.pontoon.node.lane.capacity;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The heap that all replicas of a node may take for buffers. Transient bytes drain by themselves or
 * can be dropped: log tails, waiting batches and reusable buffers. State bytes are replicated, so
 * only the log can limit them: blocked commands, transactions, unread messages and the like.
 * Thread-safe: each lane adds its changes through its {@link LaneBuffers}.
 */
@NullMarked
public final class BufferBudget {
  private final long limit;
  private final AtomicLong transientBytes = new AtomicLong();
  private final AtomicLong stateBytes = new AtomicLong();
  private final AtomicLong uploadBytes = new AtomicLong();
  private final AtomicLong replicas = new AtomicLong();

  public BufferBudget(long limit) {
    this.limit = limit;
  }

  public long limit() {
    return limit;
  }

  /** The bytes in use, as the lanes have last reported them. */
  public long usedBytes() {
    return transientBytes.get() + stateBytes.get();
  }

  public void add(long moreTransient, long moreState, long moreUploads) {
    transientBytes.addAndGet(moreTransient);
    stateBytes.addAndGet(moreState);
    uploadBytes.addAndGet(moreUploads);
  }

  public void addReplicas(int more) {
    replicas.addAndGet(more);
  }

  public long transientBytes() {
    return transientBytes.get();
  }

  /**
   * The limit for transient bytes. It is at least half of the budget, however large the replicated
   * state is. Only new commands can release that state, and they need transient bytes.
   */
  public long transientLimit() {
    return Math.max(limit - stateBytes.get(), limit / 2);
  }

  public boolean isFullOfState() {
    return stateBytes.get() > limit;
  }

  /** The size of all uploads, which are off the heap and have their own limit. */
  public long uploadBytes() {
    return uploadBytes.get();
  }

  /** The budget divided by the number of replicas on the node, in bytes. */
  public long share() {
    return limit / Math.max(1, replicas.get());
  }
}
