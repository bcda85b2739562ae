package io.pontoon.router.pipeline;

import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.RouterLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Delays the next run of a connection that several application threads (callers) share, until the
 * callers that have just got their replies have sent their next commands. Otherwise the callers
 * would split into two halves that take turns. That is expensive, because even a short run over
 * several groups costs a log entry in each group.
 */
@NullMarked
final class Linger {
  /**
   * The next run waits for callers at most as long as the previous run took, clamped between
   * NANOS_MIN and NANOS_MAX.
   */
  private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(8);

  /**
   * The next run waits for callers only if the previous run had at least RUN_MIN steps and at most
   * QUEUED_MAX steps are queued. Otherwise waiting gains little.
   */
  private static final int RUN_MIN = 8;

  private static final int QUEUED_MAX = 128;

  /**
   * If one lane leads all groups and there are at most this many, sending an extra run costs less
   * than waiting for more callers.
   */
  private static final int PACKED_GROUPS_MAX = 8;

  /** After a wait for callers has timed out, this many runs are sent without waiting. */
  private static final int PAUSED_RUNS = 4;

  private final RouterLoop loop;
  private final Runnable timedOut;

  /**
   * The number of steps that were queued when the run in flight began; 0 unless that run spans
   * groups.
   */
  private int queuedAtStart;

  /** Whether commands have arrived while a run was in flight, as they do from several callers. */
  private boolean isShared;

  private long sentAt;
  private long runNanos;
  private int expected;
  private boolean isWaiting;
  private long waits;
  private int paused;

  Linger(RouterLoop loop, Runnable timedOut) {
    this.loop = loop;
    this.timedOut = timedOut;
  }

  void markShared() {
    isShared = true;
  }

  boolean isShared() {
    return isShared;
  }

  /**
   * Called when a run that writes to several groups begins. {@code queued} includes its own steps.
   */
  void sent(int queued) {
    queuedAtStart = queued;
    sentAt = loop.now();
  }

  /** Called when a run has ended. {@code queued} still includes its steps. */
  void landed(Run ended, int queued) {
    int run = ended.count;
    isShared |= queuedAtStart > 0 && queued > queuedAtStart;
    paused = Math.max(0, paused - 1);
    boolean pays = queuedAtStart == run && run >= RUN_MIN && queued <= QUEUED_MAX;

    boolean countsCallers = isShared && pays && paused == 0 && !isCheap(ended);
    expected = countsCallers ? queued - run / 8 : 0;
    queuedAtStart = 0;
    runNanos = loop.now() - sentAt;
  }

  /**
   * Whether sending an extra run would cost less than waiting for more callers. Log entries for the
   * groups of one node share network frames and disk syncs, so waiting pays only if there are many
   * such groups, or if a caller that misses a run waits for a slow round.
   */
  private boolean isCheap(Run ended) {
    RouteTable routes = loop.clusterClient().table();
    GroupLink link = loop.clusterClient().link(routes.owners()[0]);
    return (ended.isJoint || (ended.isTransaction && routes.hasPackedLeaders()))
        && routes.owners().length <= PACKED_GROUPS_MAX
        && (link == null || !link.writeRound().isSlow());
  }

  /**
   * Whether the next run will wait for more commands. It waits for the application threads
   * (callers) that the previous run has just answered.
   */
  boolean expectsCallers() {
    return expected > 0;
  }

  /**
   * Whether the next run should wait for more than the {@code queued} steps. If so, a timer ends
   * the wait.
   */
  boolean waits(int queued) {
    if (queued >= expected) {
      expected = 0;
      isWaiting = false;
    } else if (!isWaiting) {
      isWaiting = true;
      long wait = ++waits;
      loop.later(Math.clamp(runNanos, NANOS_MIN, NANOS_MAX), () -> expire(wait));
    }
    return isWaiting;
  }

  private void expire(long wait) {
    if (isWaiting && wait == waits) {
      expected = 0;
      isShared = false;
      paused = PAUSED_RUNS;
      timedOut.run();
    }
  }
}
