package io.pontoon.router.cluster.reply;

import org.jspecify.annotations.NullMarked;

/** One owner's share of {@link LargeLimits#park parked replies}. Used on one loop. */
@NullMarked
public final class ParkedBytes {
  /** A smaller share is not reported, so that ordinary commands never touch the shared counter. */
  private static final int UNREPORTED_MAX = 8 << 10;

  private final LargeLimits limits;
  private long bytes;
  private long reported;
  private boolean isClosed;

  public ParkedBytes(LargeLimits limits) {
    this.limits = limits;
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Adds bytes unless the router has no room for them; returns whether it has added them. A closed
   * owner counts nothing, so it may keep no long reply.
   */
  public boolean tryAdd(long more) {
    boolean fits = isClosed ? more <= UNREPORTED_MAX : limits.mayPark(more);
    if (fits) {
      add(more);
    }
    return fits;
  }

  /** Adds bytes that are on the heap already, or removes bytes if {@code more} is negative. */
  public void add(long more) {
    set(bytes + more);
  }

  void set(long total) {
    bytes = isClosed ? 0 : total;
    long report = bytes > UNREPORTED_MAX ? bytes : 0;
    if (report != reported) {
      limits.park(report - reported);
      reported = report;
    }
  }

  /** Removes all bytes, and ignores later changes. */
  public void close() {
    isClosed = true;
    set(0);
  }
}
