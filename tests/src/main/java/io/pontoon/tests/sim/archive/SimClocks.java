package io.pontoon.tests.sim.archive;

import io.pontoon.common.env.Clock;
import io.pontoon.tests.sim.SimWorld;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The archiver's clocks, and the router's clock as the archiver sees it. Any reading can be wrong.
 */
@NullMarked
final class SimClocks implements Clock {
  static final long MONTH_MILLIS = 30 * 86_400_000L;
  private static final long MILLI = 1_000_000;

  /** Where a reading of a wall clock comes from. */
  enum Source {
    ARCHIVER,
    CUT,
    REPORT
  }

  private final SimWorld world;

  /** Returns the error in ms that is added to each reading. */
  ToLongFunction<Source> errors = _ -> 0;

  private long skippedMillis;

  SimClocks(SimWorld world) {
    this.world = world;
  }

  /** Advances all these clocks together, which costs less than simulating that time. */
  void skip(long millis) {
    skippedMillis += millis;
  }

  long trueMillis() {
    return (SimWorld.EPOCH_NANOS + world.time()) / MILLI + skippedMillis;
  }

  @Override
  public long monotonicNanos() {
    return world.time() + skippedMillis * MILLI;
  }

  @Override
  public long wallMillis() {
    return trueMillis() + errors.applyAsLong(Source.ARCHIVER);
  }

  /** Adds the skipped time to a reading of the router's clock, but no injected error. */
  long ofRouter(long reading) {
    return reading + skippedMillis;
  }
}
