package io.pontoon.router.request.state;

/**
 * Limits the commands of one client without a reply: fewer when its replies are large, since all of
 * them may have to be kept until it reads, and fewer when its commands take long, since the last of
 * them should be answered well before its deadline.
 */
public final class PipelineLimit {
  /** Expected bytes of the replies that are missing. */
  private static final int REPLIES_UNDER_WAY = 4 << 20;

  /** Expected time until the last of them has come: a fifth of the usual deadline. */
  private static final long NANOS_UNDER_WAY = 1_000_000_000;

  /** The limit is never lower. */
  public static final int COMMANDS_MIN = 16;

  private static final int SHORT = 4 << 10;

  private final int most;

  /** Moving average of the reply length; the first value allows a pipeline of 128 commands. */
  private int usualReply = REPLIES_UNDER_WAY / 128;

  /** Moving average of the time that one command of a pipeline takes. */
  private long usualNanos;

  public PipelineLimit(int most) {
    this.most = most;
  }

  public void replied(int length) {
    usualReply += (length - usualReply) / 8;
  }

  /**
   * A group has answered a command.
   *
   * @param nanos since it came
   * @param ahead commands that had no reply then
   */
  public void took(long nanos, int ahead) {
    usualNanos += (nanos / Math.max(1, ahead) - usualNanos) / 8;
  }

  /** Whether the client's replies have been short of late. */
  public boolean areRepliesShort() {
    return usualReply <= SHORT;
  }

  /** Whether even the shortest pipeline of its recent replies would exceed the expected bytes. */
  public boolean areRepliesLong() {
    return usualReply > REPLIES_UNDER_WAY / COMMANDS_MIN;
  }

  /** Whether so many are {@link #commands} or more. Behind each command, so it spares divisions. */
  public boolean isReached(int underWay) {
    long next = underWay + 1L;
    return underWay >= most
        || underWay >= COMMANDS_MIN
            && (next * usualReply > REPLIES_UNDER_WAY || next * usualNanos > NANOS_UNDER_WAY);
  }

  public int commands() {
    long byLength = REPLIES_UNDER_WAY / Math.max(1, usualReply);
    long byTime = NANOS_UNDER_WAY / Math.max(1, usualNanos);
    return (int) Math.min(most, Math.max(COMMANDS_MIN, Math.min(byLength, byTime)));
  }
}
