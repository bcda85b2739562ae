package io.pontoon.router.pipeline;

import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.RouterLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the next run of a shared connection wait a moment for the callers that have just got their
 * replies. They would otherwise form two halves that take turns, and a run over several groups
 * costs a log entry in each, however short it is.
 */
@NullMarked
final class Linger {
  /** A run waits at most as long as the last one took, within these bounds. */
  private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(8);

  /**
   * A run waits only if it had at least RUN_MIN steps and at most QUEUED_MAX are queued. Otherwise
   * waiting gains little.
   */
  private static final int RUN_MIN = 8;

  private static final int QUEUED_MAX = 128;

  /** With up to this many groups on one lane, a second round costs less than a wait. */
  private static final int PACKED_GROUPS_MAX = 8;

  /** The number of runs that do not wait after a wait has gained nothing. */
  private static final int PAUSED_RUNS = 4;

  private final RouterLoop loop;
  private final Runnable timedOut;

  /** The steps that were queued when the run in flight began; 0 unless it spans groups. */
  private int queuedAtStart;

  /** Whether commands have arrived while a run was in flight, as they do from several callers. */
  private boolean isShared;

  private long sentAt;
  private long runNanos;
  private int expected;
  private boolean countsCallers;
  private boolean isWaiting;
  private long waits;
  private long waitEnds;
  private int paused;

  Linger(RouterLoop loop, Runnable timedOut) {
    this.loop = loop;
    this.timedOut = timedOut;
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

    countsCallers = isShared && pays && paused == 0 && !isCheap(ended);
    expected = countsCallers ? queued - run / 8 : 0;
    queuedAtStart = 0;
    runNanos = loop.now() - sentAt;
  }

  /**
   * Whether another round would cost less than a wait. The entries of one node share frames and
   * syncs, so only many of them justify waiting.
   */
  private boolean isCheap(Run ended) {
    RouteTable routes = loop.clusterClient().table();
    return (ended.isJoint || (ended.isTransaction && routes.hasPackedLeaders()))
        && routes.owners().length <= PACKED_GROUPS_MAX;
  }

  /**
   * Whether the run in flight has waited for its callers. Late callers are counted only if the
   * socket is read.
   */
  boolean countsCallers() {
    return countsCallers;
  }

  /** The number of steps that the next run waits for. */
  int expected() {
    return expected;
  }

  /** Whether the next run will wait for the callers of the one that has just ended. */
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
      waitEnds = loop.now() + Math.clamp(runNanos, NANOS_MIN, NANOS_MAX);
      loop.later(nanosLeft(), () -> expire(wait));
    }
    return isWaiting;
  }

  /** How long the current wait may still last. */
  long nanosLeft() {
    return waitEnds - loop.now();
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
