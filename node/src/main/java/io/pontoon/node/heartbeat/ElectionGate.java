package io.pontoon.node.heartbeat;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that has just started from leading until it has compared its clock with a peer's.
 * Raft's messages can arrive before the first heartbeat. A leader would then write its own wall
 * clock into the log, and a clock that is ahead would expire keys early on every replica.
 * Thread-safe.
 */
@NullMarked
public final class ElectionGate {
  private static final Logger log = LoggerFactory.getLogger(ElectionGate.class);

  /** Heartbeats that stay away must not leave a group without a leader. */
  private static final long CLOSED_NANOS_MAX = 30_000_000_000L;

  private static final long NEVER = Long.MIN_VALUE;

  private final AtomicLong firstAskedAt = new AtomicLong(NEVER);
  private volatile boolean isOpen;

  /** Lets the node lead from now on. */
  public void open() {
    isOpen = true;
  }

  /** Whether a replica may take a message that can make it a candidate. */
  public boolean admits(long now) {
    if (isOpen) {
      return true;
    }
    firstAskedAt.compareAndSet(NEVER, now);
    if (now - firstAskedAt.get() >= CLOSED_NANOS_MAX) {
      log.warn(
          "no heartbeat has arrived, so this node may lead without having compared its clock; keys"
              + " expire early if that is ahead: check its links and its time synchronisation");
      open();
    }
    return isOpen;
  }
}
