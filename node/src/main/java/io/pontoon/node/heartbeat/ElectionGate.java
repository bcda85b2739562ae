package io.pontoon.node.heartbeat;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a node that has just started from leading until it has compared its clock with a peer's.
 * Raft's messages can arrive before the first heartbeat. A leader would then write its own wall
 * clock into the log, and a clock that is ahead would expire keys early on every replica.
 * Thread-safe.
 */
@NullMarked
public final class ElectionGate {
  /** Heartbeats that stay away must not leave a group without a leader. */
  private static final long CLOSED_NANOS_MAX = 30_000_000_000L;

  private static final long NEVER = Long.MIN_VALUE;

  private final AtomicLong firstAskedAt = new AtomicLong(NEVER);
  private volatile boolean isOpen;

  /** The node's clock has been compared with a peer's. */
  public void open() {
    isOpen = true;
  }

  /** Whether a replica may take a message that can make it a candidate. */
  public boolean admits(long now) {
    if (isOpen) {
      return true;
    }
    firstAskedAt.compareAndSet(NEVER, now);
    return now - firstAskedAt.get() >= CLOSED_NANOS_MAX;
  }
}
