package io.pontoon.router.pipeline;

import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the pipelines whose first command a group has deferred because its log entry was full of
 * slow commands. The pipelines are resent in rounds, oldest first. Each round has about as many
 * pipelines as the group last executed in one entry. So a flood of slow commands has only one slow
 * entry in flight, and other commands wait for only that entry. Used on one loop.
 */
@NullMarked
final class DeferredRuns {
  private static final int WINDOW_MIN = 2;
  private static final int WINDOW_MAX = 1 << 16;

  /**
   * How long a round of resent pipelines may delay the next round. A round that takes longer is
   * waiting for a lock or a leader.
   */
  private static final long ROUND_NANOS = 500_000_000;

  private final RouterLoop loop;
  private final Consumer<Pipeline> start;
  private final Map<Integer, Backlog> backlogs = new TreeMap<>();
  private boolean timerArmed;

  /** The pipelines of one group. */
  private static final class Backlog {
    final ArrayDeque<Pipeline> waiting = new ArrayDeque<>();
    Round round = new Round(0, 0);
  }

  /** Pipelines that were sent again together. */
  static final class Round {
    private final long at;
    private final int size;
    private final List<Pipeline> deferredAgain = new ArrayList<>();
    private int running;
    private boolean isOver;

    private Round(long at, int size) {
      this.at = at;
      this.size = size;
    }
  }

  /** {@code start} begins a pipeline's next run, if it can. */
  DeferredRuns(RouterLoop loop, Consumer<Pipeline> start) {
    this.loop = loop;
    this.start = start;
  }

  /** Called when a pipeline's run has ended. {@code group} is the group that deferred it, or 0. */
  void landed(Pipeline pipeline, int group) {
    Round round = pipeline.retry;
    pipeline.retry = null;
    if (round != null) {
      round.running--;
    }
    // A pipeline that is already scheduled is sent immediately, and returns here if it is deferred
    // again.
    if (group > 0 && !pipeline.scheduled) {
      pipeline.scheduled = true;
      if (round != null && !round.isOver) {
        round.deferredAgain.add(pipeline);
      } else {
        backlogs.computeIfAbsent(group, none -> new Backlog()).waiting.add(pipeline);
      }
    }
    loop.wake();
  }

  /** Begins the next round of each group whose last one has ended. */
  void flush(long now) {
    if (backlogs.isEmpty()) {
      return;
    }
    for (Backlog backlog : List.copyOf(backlogs.values())) {
      if ((backlog.round.running == 0 || now - backlog.round.at >= ROUND_NANOS)
          && !next(backlog, now)) {
        backlogs.values().remove(backlog);
      }
    }
    if (!backlogs.isEmpty() && !timerArmed) {
      timerArmed = true;
      loop.later(ROUND_NANOS / 2, () -> timerArmed = false);
    }
  }

  /** Begins the next round. Returns false if no pipeline waits. */
  private boolean next(Backlog backlog, long now) {
    Round last = backlog.round;
    last.isOver = true;
    last.deferredAgain.reversed().forEach(backlog.waiting::addFirst);
    int window =
        last.deferredAgain.isEmpty() ? 2 * last.size : last.size - last.deferredAgain.size() + 1;
    int size = Math.min(backlog.waiting.size(), Math.clamp(window, WINDOW_MIN, WINDOW_MAX));
    backlog.round = new Round(now, size);
    for (int i = 0; i < size; i++) {
      Pipeline pipeline = backlog.waiting.remove();
      start.accept(pipeline);
      if (pipeline.isRunning()) {
        pipeline.retry = backlog.round;
        backlog.round.running++;
      }
    }
    if (size > 0 && backlog.round.running == 0) {
      loop.wake(); // the clients of all these pipelines have left
    }
    return size > 0;
  }
}
