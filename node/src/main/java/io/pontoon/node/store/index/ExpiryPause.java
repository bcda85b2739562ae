package io.pontoon.node.store.index;

import org.jspecify.annotations.NullMarked;

/**
 * The setting {@code expiry-paused-until}. During an import only the source server may decide that
 * a key has expired, because a command that extends the key's TTL can still be in transit. Keys
 * keep their deadlines meanwhile. The pause is a lease, so expiry resumes if the importer dies.
 */
@NullMarked
public final class ExpiryPause {
  /** The end of the pause in Unix ms; 0 for no pause. */
  private long until;

  private long unixAhead;

  public void until(long unixMillis) {
    until = unixMillis;
  }

  public void unixAhead(long millis) {
    unixAhead = millis;
  }

  /** Whether expiry is paused at log time {@code now}. */
  public boolean covers(long now) {
    return now <= lastMillisecond();
  }

  /**
   * The last millisecond of the pause, in log time; {@link Long#MIN_VALUE} if there is no pause.
   */
  public long lastMillisecond() {
    return until == 0 ? Long.MIN_VALUE : Math.min(until, Long.MAX_VALUE / 2) - unixAhead - 1;
  }

  /** Returns {@code now}, or during the pause a time before all deadlines. */
  public long expiryTime(long now) {
    return covers(now) ? Long.MIN_VALUE : now;
  }

  public ExpiryPause copy() {
    ExpiryPause copy = new ExpiryPause();
    copy.until = until;
    copy.unixAhead = unixAhead;
    return copy;
  }
}
