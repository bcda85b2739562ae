package io.pontoon.node.lane.wire;

/**
 * Limits how fast a node's snapshots are written: to a share of the disk's measured throughput, so
 * that the WAL, which waits for the same disk, is hardly affected. Thread-safe: all lanes draw from
 * one budget, and the thread that writes reports how long it took.
 *
 * <p>Bytes are drawn when a block is made, and may exceed the budget by one block; then no more are
 * granted until time has made up for it.
 */
public final class SnapshotRateLimiter {
  private static final double SECOND = 1e9;

  /**
   * Below this rate snapshots would take too long even on the slowest disk, while the WAL grows.
   */
  private static final double RATE_MIN = 2 << 20;

  private static final double RATE_MAX = 1 << 30;

  /** Assumed until the disk has been measured, in bytes per second. */
  private static final double RATE_FIRST = 16 << 20;

  /** The most unused time that the budget saves up, as between two ticks. */
  private static final double BURST_NANOS = 30_000_000;

  /** The weight of the older measurements when the next write is about as large. */
  private static final double MEMORY = 0.95;

  private final double share;
  private double writtenBytes;
  private double writtenNanos;
  private double rate = RATE_FIRST;
  private double balance;
  private long balancedAt = Long.MIN_VALUE;
  private boolean urgent;

  /** The count of bytes submitted to the WAL from which the next snapshot may begin. */
  private long nextTurn;

  /** {@code percent}: share of the disk's time, 1 to 100. */
  public SnapshotRateLimiter(int percent) {
    this.share = percent / 100.0;
  }

  /**
   * While the WAL exceeds its bound there is no use in sparing it: snapshots are then written
   * without a limit.
   */
  public synchronized void urgent(boolean isUrgent) {
    urgent = isUrgent;
  }

  /**
   * Whether a snapshot of so many bytes may begin. The next one then waits until the WAL has taken
   * as many, so that snapshots never write more than the log does, and groups that become due
   * together take theirs evenly spaced.
   *
   * @param logged bytes submitted to the WAL since the start
   * @param required whether it begins in any case
   */
  public synchronized boolean takeTurn(long bytes, long logged, boolean required) {
    if (!required && logged < nextTurn) {
      return false;
    }
    nextTurn = Math.max(nextTurn, logged) + bytes;
    return true;
  }

  /** Whether a block may be made now; monotonic nanoseconds. */
  public synchronized boolean mayDraw(long now) {
    if (balancedAt == Long.MIN_VALUE) {
      balancedAt = now;
    }
    double most = Math.max(1, rate * BURST_NANOS / SECOND);
    balance = Math.min(most, balance + rate * Math.max(0, now - balancedAt) / SECOND);
    balancedAt = Math.max(balancedAt, now);
    return urgent || balance > 0;
  }

  public synchronized void draw(int bytes) {
    balance = Math.max(balance - bytes, -rate);
  }

  /** Reports how long a write of so many bytes took. */
  public synchronized void wrote(int bytes, long nanos) {
    writtenBytes = writtenBytes * MEMORY + bytes;
    writtenNanos = writtenNanos * MEMORY + Math.max(1, nanos);
    rate = Math.clamp(share * writtenBytes / writtenNanos * SECOND, RATE_MIN, RATE_MAX);
  }
}
