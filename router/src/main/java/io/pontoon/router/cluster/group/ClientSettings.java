package io.pontoon.router.cluster.group;

import io.pontoon.router.cluster.reply.LargeLimits;

/**
 * Limits and timeouts of the links to groups; times in nanoseconds.
 *
 * @param deadline from a command's arrival until its client gets an error
 * @param silence without a reply after which another leader is looked for
 * @param backoffFirst wait after a first refusal; doubles up to {@code backoffMax}
 * @param sentOnAfterDeadline how long a batch with an unknown result is still sent after its
 *     clients got an error
 * @param batchBytes of commands in one batch; a larger command is sent alone
 * @param inFlight batches in flight to a group, for plain reads and for ordered batches each
 * @param waitingBytes of commands of one group that wait or are in flight; above it clients get
 *     {@code -BUSY}
 * @param large for commands and replies that travel in pieces
 */
public record ClientSettings(
    long deadline,
    long silence,
    long backoffFirst,
    long backoffMax,
    long sentOnAfterDeadline,
    int batchBytes,
    int inFlight,
    long waitingBytes,
    LargeLimits large) {
  private static final long MILLI = 1_000_000L;

  /**
   * How long the leader may take to reply to a batch of this size: a large one takes longer to send
   * and replicate, and sending it again would only add load.
   */
  long silence(int bytes) {
    return silence * (1 + bytes / batchBytes);
  }

  /**
   * How many nodes may leave the same plain reads without a reply. Perhaps the reads themselves
   * keep these nodes busy: further ones must not be held up, too.
   */
  static final int SILENCES_MAX = 2;

  public static ClientSettings withDeadline(long millis) {
    return of(millis, LargeLimits.PIECE_BYTES);
  }

  public static ClientSettings of(long millis, int pieceBytes) {
    return of(millis, new LargeLimits(pieceBytes, Runtime.getRuntime().maxMemory()));
  }

  public static ClientSettings of(long millis, LargeLimits large) {
    return new ClientSettings(
        millis * MILLI,
        Math.max(50, Math.min(1_000, millis / 4)) * MILLI,
        10 * MILLI,
        100 * MILLI,
        60_000 * MILLI,
        1 << 20,
        64,
        256L << 20,
        large);
  }
}
