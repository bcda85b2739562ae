package io.pontoon.node.heartbeat;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that has just started from leading until it has compared its clock with a peer's.
 * Raft's messages can arrive before the first heartbeat. A leader would then write its own wall
 * clock into the log, and a clock that is ahead would expire keys early on every replica. The wait
 * has no limit, because a group without a leader recovers and an expired key does not. Thread-safe.
 */
@NullMarked
public final class ElectionGate {
  private static final Logger log = LoggerFactory.getLogger(ElectionGate.class);

  private static final long WARNING_INTERVAL_NANOS = 10_000_000_000L;

  private static final long NEVER = Long.MIN_VALUE;

  /** When the gate first refused a message, or last logged a warning. */
  private final AtomicLong quietSince = new AtomicLong(NEVER);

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
    quietSince.compareAndSet(NEVER, now);
    long since = quietSince.get();
    if (now - since >= WARNING_INTERVAL_NANOS && quietSince.compareAndSet(since, now)) {
      log.warn(
          "this node gets votes but no heartbeats, so it cannot compare its clock and does not"
              + " lead: check the links to its peers, and their disks");
    }
    return false;
  }
}
