package io.pontoon.node.lane;

import io.pontoon.node.lane.capacity.ResidentMemory;
import io.pontoon.node.lane.capacity.ResidentMemory.Pressure;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.search.LaneIndexes;
import io.pontoon.node.store.memory.Compactor;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the memory of a lane's replicas and search indexes in short turns between cycles. A
 * round makes one pass over each arena that has enough reclaimable memory. The turns grow with the
 * node's {@link Pressure}, which also slows the lane's followers. Owned by the lane.
 */
@NullMarked
final class LaneCompaction {
  /**
   * How a lane divides its time between commands and compaction.
   *
   * @param share if a turn starts late, it may last for this fraction of the delay
   * @param gain the minimum fraction of an arena's bytes that must be reclaimable for a pass over
   *     it
   */
  private record Pace(long turnNanos, long gapNanos, double share, double gain) {}

  private static final Pace RELAXED = new Pace(30_000, 250_000, 0.125, 1 / 16.0);

  /**
   * The pace under memory pressure. Its gap is tiny, but any gap makes the event loop poll its
   * sockets first.
   */
  private static final Pace URGENT = new Pace(60_000, 1_000, 1, 1 / 128.0);

  private static final Pace CRITICAL = new Pace(1_000_000, 1_000, 4, URGENT.gain);
  private static final long TURN_NANOS_MAX = 20_000_000;

  /**
   * The assumed duration of a compaction step. It limits the steps of a turn, which matters when
   * the clock does not advance, as in the simulator.
   */
  private static final long NANOS_OF_STEP = 100;

  /**
   * How long fragmentation must persist before a relaxed round starts, because new values often
   * fill the holes. A round that frees little is followed by a pause of the same length.
   */
  private static final long PATIENCE_NANOS = 1_000_000_000;

  private final Lane lane;
  private final LaneReplicas replicas;
  private final LaneIndexes indexes;
  private final LaneMemory memory;
  private final LongSupplier heldBytes;
  private final ResidentMemory node;
  private final long step;
  private final Runnable turn;

  /** The replicas that this round has yet to compact. The search indexes come last. */
  private final ArrayDeque<Replica> pending = new ArrayDeque<>(0);

  private ResidentMemory.Use reported = ResidentMemory.Use.NONE;
  private long indexSlack;
  private long indexReclaimable;
  private long measuredReviews;
  private boolean isRunning;
  private boolean hasBegunNext;
  private boolean isPurging;
  private boolean wantsPurge;
  private boolean isPaused;

  /** When the node last had no memory pressure, or the last round ended. */
  private long calmAt;

  private long dueAt;
  private long expectedBytes;
  private long freedBytes;

  /** The reclaimable bytes that the last round has failed to free. */
  private long stuckBytes;

  /** {@code heldBytes} supplies the size of the old values that the lane's snapshots retain. */
  LaneCompaction(Lane lane, LaneMemory memory, LongSupplier heldBytes) {
    this.lane = lane;
    this.replicas = lane.replicas();
    this.indexes = lane.searchIndexes();
    this.memory = memory;
    this.heldBytes = heldBytes;
    this.node = lane.parts().memory().resident();
    this.step = node.step();
    this.turn = () -> lane.guarded(this::turn);
  }

  /** Whether writes that need memory must wait. */
  boolean holdsWriters() {
    return node.pressure() == Pressure.CRITICAL;
  }

  /** Schedules a compaction of all arenas, however little it would free. */
  void purge() {
    wantsPurge = true;
    beginIfDue();
  }

  void tick() {
    isPaused &= lane.now() - calmAt < PATIENCE_NANOS;
    if (indexes.reviews() != measuredReviews) {
      measureIndexes(); // Idle indexes cost a tick nothing, however many there are.
    }
    report();
    if (!isPaused && node.pressure() == Pressure.NONE) {
      calmAt = lane.now();
    }
    beginIfDue();
  }

  /**
   * Checks the memory after the replicas' work, because a fast writer can add too much between two
   * ticks.
   */
  void review() {
    memory.measureIfChangedBy(step);
    long change =
        Math.abs(replicas.hotBytes() - reported.used())
            + Math.abs(replicas.slackBytes() + indexSlack - reported.slack());
    if (change >= step) {
      report();
      beginIfDue();
    }
  }

  private void measureIndexes() {
    measuredReviews = indexes.reviews();
    indexSlack = 0;
    indexReclaimable = 0;
    for (Compactor compactor : indexes.compactors()) {
      indexSlack += compactor.slackBytes();
      indexReclaimable += compactor.reclaimableBytes();
    }
  }

  /**
   * Reports the lane's memory use to the node. Compaction pauses after a round that freed little.
   * During that pause, the bytes that the round failed to free are not reported as reclaimable.
   * Otherwise those bytes would start another round or delay writers.
   */
  private void report() {
    ResidentMemory.Use use =
        new ResidentMemory.Use(
            replicas.hotBytes(),
            replicas.slackBytes() + indexSlack,
            Math.max(0, reclaimableBytes() - (isPaused ? stuckBytes : 0)),
            heldBytes.getAsLong());
    node.replace(reported, use);
    reported = use;
  }

  private long reclaimableBytes() {
    return replicas.reclaimableBytes() + indexReclaimable;
  }

  private void beginIfDue() {
    if (isRunning || !(wantsPurge || isNeeded())) {
      return;
    }
    isRunning = true;
    isPurging = wantsPurge;
    wantsPurge = false;
    expectedBytes = reclaimableBytes();
    freedBytes = 0;
    for (int i = 0; i < replicas.size(); i++) {
      pending.add(replicas.at(i));
    }
    node.compacting(1);
    schedule();
  }

  private boolean isNeeded() {
    Pressure pressure = node.pressure();
    return pressure != Pressure.NONE
        && reported.reclaimable() > pace().gain * reported.used()
        && (pressure != Pressure.SPARSE || lane.now() - calmAt >= PATIENCE_NANOS);
  }

  private Pace pace() {
    return switch (node.pressure()) {
      case CRITICAL -> CRITICAL;
      case URGENT -> URGENT;
      case SPARSE, NONE -> isPurging || wantsPurge ? URGENT : RELAXED;
    };
  }

  private void schedule() {
    long gap = pace().gapNanos;
    dueAt = lane.monotonicNanos() + gap;
    lane.loop().schedule(turn, gap);
  }

  private void turn() {
    Pace pace = pace();
    long began = lane.monotonicNanos();
    long length = Math.clamp((long) ((began - dueAt) * pace.share), pace.turnNanos, TURN_NANOS_MAX);
    long steps = length / NANOS_OF_STEP;
    boolean hasMore = true;
    while (hasMore && steps > 0 && lane.monotonicNanos() - began < length) {
      Replica replica = pending.peek();
      Compactor compactor = current(replica, pace);
      if (compactor != null) {
        steps -= work(compactor, steps, began + length);
        recount(replica);
      } else {
        hasBegunNext = false;
        hasMore = pending.poll() != null;
        steps--;
      }
    }
    node.compacted(0, lane.monotonicNanos() - began);
    if (hasMore) {
      report();
      schedule();
    } else {
      end();
    }
  }

  /**
   * Returns the replica's next compactor that has an unfinished pass. If {@code replica} is null,
   * it returns a compactor of the search indexes. The compactor is looked up again in each turn,
   * because another thread may free the memory of a replaced state machine.
   */
  private @Nullable Compactor current(@Nullable Replica replica, Pace pace) {
    if (replica != null && (replica.isClosed() || replicas.find(replica.group()) != replica)) {
      return null;
    }
    Compactor running = null;
    for (Compactor each : replica == null ? indexes.compactors() : replica.machine().compactors()) {
      if (!hasBegunNext && (isPurging || each.reclaimableBytes() > pace.gain * each.usedBytes())) {
        each.begin();
      }
      running = running == null && each.isRunning() ? each : running;
    }
    hasBegunNext = true;
    return running;
  }

  /**
   * Runs a compactor until its pass ends or a limit is reached. Returns the number of steps that it
   * ran.
   */
  private long work(Compactor compactor, long stepsMax, long until) {
    long slack = compactor.slackBytes();
    long moved = compactor.movedCells();
    long steps = 1;
    while (compactor.step() && steps < stepsMax && lane.monotonicNanos() - until < 0) {
      steps++;
    }
    freedBytes += slack - compactor.slackBytes();
    node.compacted(compactor.movedCells() - moved, 0);
    return steps;
  }

  private void recount(@Nullable Replica replica) {
    if (replica == null) {
      measureIndexes();
    } else {
      replicas.recount(replica);
    }
  }

  private void end() {
    lane.readClock();
    isRunning = false;
    isPurging = false;
    isPaused = freedBytes < expectedBytes / 8;
    stuckBytes = Math.min(expectedBytes, reclaimableBytes());
    calmAt = lane.now();
    node.compacting(-1);
    report();
    beginIfDue();
  }
}
