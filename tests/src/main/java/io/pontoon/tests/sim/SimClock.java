package io.pontoon.tests.sim;

import io.pontoon.common.env.Clock;
import java.util.ArrayDeque;

/** The clocks of one run of a process: their origin, their rate, their jumps. */
final class SimClock implements Clock {
  /** The clock had this rate for so many true nanoseconds. */
  private record Period(double rate, long nanos) {}

  private final SimWorld world;
  private double rate;
  private long since;

  /** The rates before {@link #since} that a thread may still read, the newest first. */
  private final ArrayDeque<Period> earlier = new ArrayDeque<>();

  /** Threads run ahead of the world while they work: the latest moment that one has looked at. */
  private long furthest;

  private long monotonic;
  private long wallNanos;

  /**
   * @param monotonic what it shows now, of no meaning by itself
   * @param wallNanos what it shows now, nanoseconds since 1970
   */
  SimClock(SimWorld world, double rate, long monotonic, long wallNanos) {
    this.world = world;
    this.rate = rate;

    this.since = world.now();
    this.furthest = since;
    this.monotonic = monotonic;
    this.wallNanos = wallNanos;
  }

  @Override
  public long monotonicNanos() {
    return afterRead(monotonic + elapsed());
  }

  @Override
  public long threadNanos() {
    return world.hasIdleProcessors ? monotonicNanos() / 100 : monotonicNanos();
  }

  @Override
  public long wallMillis() {
    return afterRead(Math.floorDiv(wallNanos + elapsed(), 1_000_000));
  }

  @Override
  public boolean pause(long nanos) {
    return world.pause(trueNanos(nanos));
  }

  private long afterRead(long reading) {
    world.clockRead();
    return reading;
  }

  private long elapsed() {
    long now = world.now();
    furthest = Math.max(furthest, now);
    return now < since ? -shownBefore(since - now) : (long) ((now - since) * rate);
  }

  /** How far the clock has advanced in the last true nanoseconds before {@link #since}. */
  private long shownBefore(long nanos) {
    long shown = 0;
    long left = nanos;
    for (Period period : earlier) {
      long part = Math.min(left, period.nanos);
      shown += (long) (part * period.rate);
      left -= part;
    }
    return shown;
  }

  /**
   * From now on it goes at this rate; 1 is true. What somebody has seen already stays: time that
   * was shown at another rate would fall.
   */
  void rate(double changed) {
    long from = Math.max(world.now(), furthest);
    long gone = (long) ((from - since) * rate);
    if (world.time() >= since) {
      earlier.clear();
    }
    earlier.addFirst(new Period(rate, from - since));
    since = from;
    monotonic += gone;
    wallNanos += gone;

    rate = changed;
  }

  double rate() {
    return rate;
  }

  long wallNanos() {
    return wallNanos + elapsed();
  }

  /** Somebody sets the wall clock. */
  void jump(long nanos) {
    wallNanos += nanos;
  }

  /** True nanoseconds in which this clock goes on by so many. */
  long trueNanos(long nanos) {
    return (long) (nanos / rate);
  }
}
