package io.pontoon.router.limit;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether one connection is a long pipeline, and holds it to the {@link FairShare} if so.
 * Owned by the connection's loop; times are monotonic nanoseconds.
 */
public final class ClientShare {
  /** A pipeline of fewer commands is never stopped. */
  static final int LONG_PIPELINE = 256;

  /** For so long after it was last too long, a pipeline counts as a long one. */
  private static final long REMEMBERED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Null when pipelines are not held to a share. */
  private final FairShare fairShare;

  private final LimitMeters meters;
  private boolean isLong;
  private long longAt;

  ClientShare(FairShare fairShare, LimitMeters meters) {
    this.fairShare = fairShare;
    this.meters = meters;
  }

  /** Behind each command: whether the next must wait, now that so many have no reply. */
  public boolean isUsedUp(int underWay, long now) {
    if (isLong && underWay == 1 && now - longAt >= REMEMBERED_NANOS) {
      isLong = false;
    }
    if (underWay < (isLong ? FairShare.MIN : LONG_PIPELINE) || fairShare == null) {
      return false;
    }
    isLong = true;
    longAt = now;
    if (underWay < fairShare.commands(this, now)) {
      return false;
    }
    fairShare.stopped(now);
    meters.yields.increment();
    return true;
  }

  /** Whether a connection that has waited may go on, now that so many commands have no reply. */
  public boolean hasRoom(int underWay, long now) {
    if (!isLong) {
      return true;
    }
    longAt = now; // however long the replies take
    return underWay <= fairShare.commands(this, now) / 2;
  }

  /**
   * A group has answered one of its commands, {@code took} after it came. A client is modest if it
   * has fewer under way than any share allows.
   */
  public void answered(boolean write, long took, int underWay, long now) {
    if (!isLong && underWay < FairShare.MIN && fairShare != null) {
      fairShare.sample(this, write, took, now);
    }
  }
}
