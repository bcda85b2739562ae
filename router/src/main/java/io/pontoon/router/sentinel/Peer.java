package io.pontoon.router.sentinel;

import io.pontoon.common.membership.Member;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What is known of another router, from its reports and from gossip. Times are monotonic. */
@NullMarked
final class Peer {
  /** The silence after which a router is down, if gossip suspects it too. */
  static final long DOWN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The silence after which it is down in any case. */
  static final long SILENCE_MAX_NANOS = TimeUnit.SECONDS.toNanos(5);

  final Candidate router;
  Member.State gossip = Member.State.ALIVE;

  /** Whether the cluster considers the router gone. It is still listed, but no longer contacted. */
  boolean isGone;

  private @Nullable Report report;
  private long heardAt;
  private boolean hasFailed;

  Peer(Candidate router, long now) {
    this.router = router;
    this.heardAt = now;
  }

  void heard(Report newest, long now) {
    report = newest;
    heardAt = now;
    hasFailed = false;
  }

  /** Records that the connection was refused or has ended. */
  void failed() {
    hasFailed = true;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Discounts {@code nanos} for which this process was paused, so that they do not count as the
   * peer's silence.
   */
  void excuse(long nanos) {
    heardAt += nanos;
  }

  boolean isUpInGossip() {
    return gossip == Member.State.ALIVE || gossip == Member.State.SUSPECT;
  }

  /**
   * Whether the peer has not sent a report yet, but has not been silent for long enough to count as
   * down.
   */
  boolean isAwaited(long now) {
    return report == null && !isSilent(now);
  }

  boolean isSilent(long now) {
    return hasFailed
        || now - heardAt >= (gossip == Member.State.ALIVE ? SILENCE_MAX_NANOS : DOWN_AFTER_NANOS);
  }

  /** The router's latest report; null if it does not answer. */
  @Nullable Report report(long now) {
    return isSilent(now) ? null : report;
  }
}
