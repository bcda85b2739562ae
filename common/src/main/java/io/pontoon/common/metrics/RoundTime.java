package io.pontoon.common.metrics;

import org.jspecify.annotations.NullMarked;

/**
 * The shortest recent round of some requests, which decides whether more of them should overlap. A
 * minimum leaves out the time spent on large batches and in queues, and so shows what the network
 * and the disks take. Not thread-safe.
 */
@NullMarked
public final class RoundTime {
  /** The number of requests that are spread over one slow round. */
  public static final int PARTS = 8;

  private static final long SPACING_NANOS_MIN = 500_000;

  /** A window ends after so many rounds, or sooner if they add up to so much time. */
  private static final int WINDOW = 64;

  private static final long WINDOW_NANOS = 300_000_000;

  private final long slowNanos;
  private long earlier = Long.MAX_VALUE;
  private long current = Long.MAX_VALUE;
  private int samples;
  private long sum;

  private RoundTime(long slowNanos) {
    this.slowNanos = slowNanos;
  }

  /** For rounds that need a majority's disks. On one machine they take less than 2 ms. */
  public static RoundTime ofWrites() {
    return new RoundTime(2_000_000);
  }

  /** For rounds that need only the network. */
  public static RoundTime ofReads() {
    return new RoundTime(1_000_000);
  }

  public void add(long nanos) {
    current = Math.min(current, nanos);
    sum += nanos;
    if (++samples == WINDOW || (sum > WINDOW_NANOS && samples >= PARTS)) {
      earlier = current;
      current = Long.MAX_VALUE;
      samples = 0;
      sum = 0;
    }
  }

  /** False if processors are the limit, so that larger batches gain more than earlier ones. */
  public boolean isSlow() {
    return shortestNanos() >= slowNanos;
  }

  /** The time between two requests that overlap. */
  public long spacingNanos() {
    return Math.max(SPACING_NANOS_MIN, shortestNanos() / PARTS);
  }

  /** The shortest recent round; 0 if there has been none. */
  public long shortestNanos() {
    long shortest = Math.min(earlier, current);
    return shortest == Long.MAX_VALUE ? 0 : shortest;
  }
}
