package io.pontoon.router.sentinel;

import io.pontoon.router.sentinel.ServedRouter.Reach;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether this router is cut off, so that its clients would be better served elsewhere. It
 * compares itself with the other routers: when the nodes themselves are down, all routers reach
 * equally few, and a failover would gain nothing.
 */
@NullMarked
final class CutOff {
  /**
   * How long a router must reach only a minority of the nodes before it counts as cut off. Routers
   * notice a node's death or return at slightly different times, and such a brief difference must
   * not cause a failover.
   */
  private static final long MINORITY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long MAJORITY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long a router that was cut off must be reconnected before it serves again. It needs this
   * time to learn of a newer master.
   */
  private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private boolean isCutOff;
  private long confirmedAt;

  CutOff(long now) {
    confirmedAt = now;
  }

  /** Discounts {@code nanos} for which this process was paused and could observe nothing. */
  void excuse(long nanos) {
    confirmedAt += nanos;
  }

  boolean holds() {
    return isCutOff;
  }

  /** Updates the decision. {@code wasAsked} is whether a client has ever queried this Sentinel. */
  void update(Reach own, List<Peer> peers, boolean wasAsked, long now) {
    List<Peer> living = peers.stream().filter(peer -> !peer.isGone).toList();
    // A router that knows no other routers counts as cut off only if it reaches no node and has
    // Sentinel clients. Those clients may know other routers that started after this router lost
    // its connections.
    boolean seems =
        living.isEmpty()
            ? own.reached() == 0 && wasAsked
            : living.stream().anyMatch(peer -> mayBeBetter(peer, own, now));
    long patience = isCutOff ? RETURN_NANOS : own.isMinority() ? MINORITY_NANOS : MAJORITY_NANOS;
    if (seems == isCutOff || now - confirmedAt >= patience) {
      isCutOff = seems;
      confirmedAt = now;
    }
  }

  private static boolean mayBeBetter(Peer peer, Reach own, long now) {
    Report report = peer.report(now);
    return (report == null || !peer.router.sendsReports())
        ? own.isMinority()
        : report.reached() > own.reached();
  }
}
