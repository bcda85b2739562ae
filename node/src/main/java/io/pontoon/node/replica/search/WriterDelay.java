package io.pontoon.node.replica.search;

import org.jspecify.annotations.NullMarked;

/**
 * Slows the writers of vectors to the speed at which a group's graphs take them, since every query
 * scans the pending ones. Above a bound, the leader's next entry waits until as many vectors are
 * linked as the last one added. No write is refused, so a bulk load only takes longer.
 */
@NullMarked
public final class WriterDelay {
  static final int PENDING_MAX = 20_000;

  /** Other writes can share the entry, so it never waits long. */
  static final long DELAY_NANOS_MAX = 100_000_000;

  private long pending;
  private int vectorBytes;
  private long pendingAtProposal;
  private long proposedAt;

  /**
   * @param pending the vectors that background work is linking
   * @param vectorBytes a smaller entry cannot hold one of them
   */
  void measured(long pending, int vectorBytes) {
    this.pending = pending;
    this.vectorBytes = vectorBytes;
  }

  /** Whether an entry of so many bytes must wait. */
  public boolean delays(int bytes, long now) {
    return pending > Math.max(PENDING_MAX, pendingAtProposal)
        && bytes >= vectorBytes
        && now - proposedAt < DELAY_NANOS_MAX;
  }

  public void proposed(int bytes, long now) {
    if (bytes >= vectorBytes) {
      pendingAtProposal = pending;
      proposedAt = now;
    }
  }
}
