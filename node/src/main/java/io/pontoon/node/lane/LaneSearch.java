package io.pontoon.node.lane;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.search.Slice;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Shares a lane between search and everything else. Steps of queries and the updating of indexes
 * run in turns of about a slice each, and the lane reads its sockets between two turns. So the
 * delay of other commands does not grow with the number of queries. Owned by the lane.
 */
@NullMarked
final class LaneSearch {
  /** Any delay makes the event loop poll its sockets first. */
  private static final long GAP_NANOS = 1_000;

  private static final long WAITING_BYTES_MAX = 16 << 20;

  /**
   * For each so many changed keys that wait, a turn is a slice longer. Writers cannot outrun the
   * indexes, because they get less of the lane.
   */
  private static final int BACKLOG_OF_SLICE = 4096;

  private static final int SLICES_MAX = 50;

  private record Step(Replica replica, int bytes, Consumer<Slice> work) {}

  private final Lane lane;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private final LinkedHashSet<Replica> updating = new LinkedHashSet<>();
  private long waitingBytes;
  private boolean isScheduled;
  private boolean updatesNext;

  /** Shared by the steps that run at once in this cycle; null before the first. */
  private @Nullable Slice ofCycle;

  LaneSearch(Lane lane) {
    this.lane = lane;
  }

  void beginCycle() {
    ofCycle = null;
  }

  /** Runs a step now or in a later turn; returns false, and does neither, if too many wait. */
  boolean add(Replica replica, int bytes, Consumer<Slice> work) {
    if (steps.isEmpty()) {
      ofCycle = ofCycle == null ? slice(1) : ofCycle;
      if (!ofCycle.isOver()) {
        work.accept(ofCycle);
        return true;
      }
    } else if (waitingBytes + bytes > WAITING_BYTES_MAX) {
      return false;
    }
    steps.add(new Step(replica, bytes, work));
    waitingBytes += bytes;
    schedule();
    return true;
  }

  /** Remembers a replica that has done its work, if its indexes are behind. */
  void track(Replica replica) {
    if (replica.search().review()) {
      updating.add(replica);
      schedule();
    }
  }

  private Slice slice(int length) {
    return new Slice(lane::monotonicNanos, length * Slice.NANOS);
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      lane.loop().schedule(() -> lane.guarded(this::turn), GAP_NANOS);
    }
  }

  private void turn() {
    isScheduled = false;
    lane.readClock();
    if (!updating.isEmpty() && (updatesNext || steps.isEmpty())) {
      update();
      updatesNext = false;
    } else {
      runSteps();
      updatesNext = true;
    }
    if (!steps.isEmpty() || !updating.isEmpty()) {
      schedule();
    }
    lane.wake();
  }

  private void runSteps() {
    Slice slice = slice(1);
    while (!steps.isEmpty() && !slice.isOver()) {
      Step step = steps.remove();
      waitingBytes -= step.bytes;
      if (!step.replica.isClosed()) {
        lane.prepare(step.replica);
      }
      step.work.accept(slice);
    }
  }

  /** The next cycle tracks each replica again. */
  private void update() {
    int backlog = 0;
    for (Replica replica : updating) {
      backlog += replica.search().backlog();
    }
    Slice slice = slice(Math.min(SLICES_MAX, 1 + backlog / BACKLOG_OF_SLICE));
    while (!updating.isEmpty() && !slice.isOver()) {
      Replica replica = updating.removeFirst();
      if (!replica.isClosed()) {
        lane.prepare(replica);
        replica.search().work(slice);
      }
    }
  }
}
