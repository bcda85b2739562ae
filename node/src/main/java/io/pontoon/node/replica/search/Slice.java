package io.pontoon.node.replica.search;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A time slice for search work on a lane. It ends by the clock, or after a fixed amount of work if
 * the clock does not advance, as in the simulator.
 */
@NullMarked
public final class Slice {
  public static final long NANOS = 1_000_000;

  /** The cost of indexing a key, or of scanning some. */
  static final int KEY = 8;

  /** The cost of one step of a task or of an index's maintenance. */
  static final int STEP = 256;

  private static final long NANOS_OF_UNIT = 250;

  private final LongSupplier clock;
  private final long end;
  private long units;
  private boolean hasBegun;

  /** {@code clock} returns monotonic nanoseconds. */
  public Slice(LongSupplier clock, long nanos) {
    this.clock = clock;
    this.end = clock.getAsLong() + nanos;
    this.units = nanos / NANOS_OF_UNIT;
  }

  /** A new slice that starts now and lasts {@code times} the standard length. */
  Slice renewed(int times) {
    return new Slice(clock, times * NANOS);
  }

  /** Charges this slice for a command that has run in it and has limited its own work. */
  public void countCommand() {
    take(4 * STEP);
  }

  /** Whether a piece of work may begin. The first piece is always allowed. */
  boolean take(int cost) {
    if (isOver()) {
      return false;
    }
    hasBegun = true;
    units -= cost;
    return true;
  }

  public boolean isOver() {
    return hasBegun && (units <= 0 || clock.getAsLong() - end >= 0);
  }
}
