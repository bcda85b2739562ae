package io.pontoon.tests.sim;

import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Stalls one lane of a node, or one loop of a router, while the process's other threads continue.
 * An operating system can deschedule a thread anywhere. The simulator does so right after the
 * thread has read the clock, so that the thread resumes with an outdated time.
 */
@NullMarked
final class LaneStalls {
  private static final long SHORTEST_NANOS = 2_000_000;

  /**
   * The maximum number of clock reads before a stall begins, about as many as a lane makes in one
   * tick.
   */
  private static final int READS_MAX = 8;

  private final SimWorld world;

  LaneStalls(SimWorld world) {
    this.world = world;
  }

  void strike(Fault fault, SimProcess process, SimRandom random) {
    List<SimThread> loops = process.loops();
    // Never stall a node's only lane. That lane writes the WAL under a lock, and the simulator
    // cannot suspend a thread that holds a lock.
    if (process.isUp() && loops.size() > 1) {
      // Prefer the first lane: it runs the heartbeat, and so shares the most state with other
      // lanes.
      SimThread loop = random.chance(0.5) ? loops.getFirst() : random.pick(loops);
      stallUntil(loop, world.time() + fault.lasts(), random);
    }
  }

  /** Stalls the thread repeatedly, each time at a different place and for a different duration. */
  private void stallUntil(SimThread thread, long end, SimRandom random) {
    long left = end - world.time();
    if (left > SHORTEST_NANOS && !thread.processRun().isOver()) {
      long nanos = random.magnitude(SHORTEST_NANOS, left);
      thread.stallAtClockRead(1 + random.below(READS_MAX), nanos);
      world.after(nanos + random.around(20_000_000), () -> stallUntil(thread, end, random));
    }
  }
}
