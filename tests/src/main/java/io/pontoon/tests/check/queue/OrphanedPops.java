package io.pontoon.tests.check.queue;

import io.pontoon.tests.check.queue.QueueHistory.Outcome;
import io.pontoon.tests.check.queue.QueueHistory.Push;
import io.pontoon.tests.check.queue.QueueHistory.Take;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the blocking pops that may have lost an element. A pop may lose one if its router could
 * neither answer nor cancel it. That happens when the router dies, or is cut off for over a minute
 * or until its session expires. A pop that returned nil has never lost an element.
 *
 * <p>Clients cannot see when a router's cancellation reaches a group, so this class infers it. A
 * cancellation counts as applied once the same router has served pushes to each of the pop's keys,
 * without a failure, for one retry interval.
 */
@NullMarked
final class OrphanedPops {
  /** The silence in nanoseconds after which a group drops a router's blocked commands. */
  private static final long SILENCE = 60_000_000_000L;

  private static final int SERIES = 5;

  private final QueueHistory history;
  private final Deliveries.Timing timing;

  /** For each pop, the time after which it cannot have taken a newly pushed element. */
  private final Map<Take, Long> orphans = new LinkedHashMap<>();

  OrphanedPops(QueueHistory history, Deliveries.Timing timing) {
    this.history = history;
    this.timing = timing;
    for (Take take : history.takes) {
      if (take.isPop() && take.outcome == Outcome.FAILED) {
        long until = Long.MIN_VALUE;
        for (String key : take.wanted.keys()) {
          until = Math.max(until, orphanedUntil(take, key));
        }
        if (until != Long.MIN_VALUE) {
          orphans.put(take, until);
        }
      }
    }
  }

  List<Take> pops() {
    return List.copyOf(orphans.keySet());
  }

  boolean mayHaveTaken(Take pop, Push push) {
    return push.sent <= orphans.getOrDefault(pop, Long.MIN_VALUE);
  }

  /**
   * The time until which the pop may have taken elements from this key, or {@code Long.MIN_VALUE}
   * if its router was able to cancel it at the key's group.
   */
  private long orphanedUntil(Take pop, String key) {
    long cutOff = Math.min(SILENCE, timing.sessionExpiry());
    long reached = pop.sent;
    long seriesBegan = 0;
    int series = 0;
    for (Push push : history.pushes.values()) {
      if (push.sent < pop.sent || !push.router.equals(pop.router) || !push.key.equals(key)) {
        continue;
      }
      if (push.outcome != Outcome.DONE) {
        series = 0;
        continue;
      }
      if (Math.min(push.acknowledged, timing.healed()) - reached > cutOff) {
        return push.acknowledged;
      }
      reached = push.sent;
      if (push.sent >= pop.ended) {
        seriesBegan = series == 0 ? push.sent : seriesBegan;
        series++;
        if (series >= SERIES && push.sent - seriesBegan >= timing.retryNanos()) {
          return Long.MIN_VALUE;
        }
      }
    }
    Long died = history.deaths.get(pop.router);
    if (died != null) {
      return died + SILENCE;
    }
    return timing.healed() - reached > cutOff ? timing.healed() : Long.MIN_VALUE;
  }
}
