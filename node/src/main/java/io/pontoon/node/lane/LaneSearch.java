package io.pontoon.node.lane;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.search.GraphFiles;
import io.pontoon.node.replica.search.LaneIndexes;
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
  /**
   * The gap between two turns. Any delay, however short, makes the event loop poll its sockets
   * first.
   */
  private static final long GAP_NANOS = 1_000;

  private static final long WAITING_BYTES_MAX = 16 << 20;

  /**
   * A search turn gets one more time slice for each multiple of this many bytes of indexing
   * backlog. Longer turns on a follower also slow its leader.
   */
  private static final int BACKLOG_OF_SLICE = 2 << 20;

  private static final int SLICES_MAX = 50;

  /**
   * A search turn may last as long as it has waited to start, up to this many time slices, so that
   * long cycles of the lane do not starve search.
   */
  private static final int FAIR_SLICES_MAX = 10;

  private record Step(@Nullable Replica replica, int bytes, Consumer<Slice> work) {}

  private final Lane lane;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private final LaneIndexes indexes;
  private final LaneMemory memory;

  /** The replicas whose indexes lag, and which are woken after the next search turn. */
  private final LinkedHashSet<Replica> waiting = new LinkedHashSet<>();

  private long waitingBytes;
  private long scheduledAt;
  private boolean isScheduled;
  private boolean updatesNext;

  /**
   * The time slice shared by all query steps that run without queuing in this cycle; null before
   * the first such step.
   */
  private @Nullable Slice ofCycle;

  LaneSearch(Lane lane, LaneMemory memory) {
    this.lane = lane;
    this.memory = memory;
    LaneContext parts = lane.parts();
    GraphFiles files =
        new GraphFiles(
            parts.snapshots().graphs(),
            parts.disk(),
            step -> lane.call(() -> add(null, 0, step)),
            parts.diskSpace().own()::hasSpare);
    indexes = new LaneIndexes(parts.search(), files);
  }

  LaneIndexes indexes() {
    return indexes;
  }

  void beginCycle() {
    ofCycle = null;
  }

  /**
   * Runs a query step now, or queues it for a later turn. Returns false, and drops the step, if the
   * queue is full.
   */
  boolean add(@Nullable Replica replica, int bytes, Consumer<Slice> work) {
    if (steps.isEmpty()) {
      ofCycle = ofCycle == null ? slice(1) : ofCycle;
      if (!ofCycle.isOver()) {
        run(work, ofCycle);
        return true;
      }
    } else if (bytes > 0 && waitingBytes + bytes > WAITING_BYTES_MAX) {
      return false;
    }
    steps.add(new Step(replica, bytes, work));
    waitingBytes += bytes;
    schedule();
    return true;
  }

  /** Tracks a replica whose indexes lag. Called after the replica's work. */
  void track(Replica replica) {
    if (replica.search().review()) {
      waiting.add(replica);
    }
  }

  /**
   * Measures the indexes after the replicas' work, so that the next write is checked against their
   * current memory use.
   */
  void review() {
    if (indexes.needsReview()) {
      if (indexes.review()) {
        schedule();
      }
      if (!waiting.isEmpty()) {
        memory.measureIfLimited();
      }
    }
  }

  private void run(Consumer<Slice> work, Slice slice) {
    long began = lane.monotonicNanos();
    followMemory();
    work.accept(slice);
    indexes().addQueryNanos(lane.monotonicNanos() - began);
  }

  void tick(long now) {
    followMemory();
    waiting.removeIf(Replica::isClosed);
    indexes.tick(now);
  }

  private void followMemory() {
    boolean isFull = memory.isFull();
    indexes.memory(isFull, isFull ? lane.parts().memory().excess() : 0);
  }

  private Slice slice(int length) {
    return new Slice(lane::monotonicNanos, length * Slice.NANOS);
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      scheduledAt = lane.monotonicNanos();
      lane.loop().schedule(() -> lane.guarded(this::turn), GAP_NANOS);
    }
  }

  private void turn() {
    isScheduled = false;
    lane.readClock();
    int length =
        Math.clamp((lane.monotonicNanos() - scheduledAt) / Slice.NANOS, 1, FAIR_SLICES_MAX);
    if (indexes.review() && (updatesNext || steps.isEmpty())) {
      update(length);
      updatesNext = false;
    } else {
      runSteps(length);
      updatesNext = true;
    }
    if (indexes.review() || !steps.isEmpty()) {
      schedule();
    }
    wakeWaiting();
    lane.wake();
  }

  private void runSteps(int length) {
    Slice slice = slice(length);
    while (!steps.isEmpty() && !slice.isOver()) {
      Step step = steps.remove();
      waitingBytes -= step.bytes;
      if (step.replica != null && !step.replica.isClosed()) {
        lane.prepare(step.replica);
      }
      run(step.work, slice);
    }
  }

  private void update(int length) {
    followMemory();
    indexes.work(
        slice((int) Math.min(SLICES_MAX, length + indexes.backlogBytes() / BACKLOG_OF_SLICE)));
  }

  /** Wakes the waiting replicas. The next cycle tracks them again if they still lag. */
  private void wakeWaiting() {
    if (waiting.isEmpty()) {
      return;
    }
    for (Replica replica : waiting) {
      if (!replica.isClosed()) {
        lane.prepare(replica);
        lane.replicas().recount(replica);
        lane.replicas().settle(replica);
      }
    }
    waiting.clear();
    memory.measureIfLimited();
  }
}
