package io.pontoon.ops.archive.run;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.archive.Pause;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The time by which points are dated. It follows the router's clock, but believes a reading only if
 * the monotonic clock agrees with it. The archiver's own wall clock decides which of the two is
 * right when they differ. Only the cutter passes readings to it; any task may ask for the time.
 */
@NullMarked
final class ArchiveClock {
  /** Clocks that differ by less agree. */
  static final long TOLERANCE_MILLIS = 1_000;

  /** For how long a new run waits for two wall clocks that differ to agree again. */
  private static final long START_MILLIS = 5_000;

  /** A wall clock that keeps a step for this long was set on purpose, or the machine has slept. */
  private static final long SETTLE_MILLIS = 60_000;

  /** A larger difference between the two wall clocks is reported. */
  private static final long SKEW_MILLIS = 60_000;

  /** How far a wall clock is ahead of the monotonic one, and since when that has held. */
  private static final class Witness {
    private long offset;
    private long since;
    private boolean isKnown;
    private boolean hasStepped;

    /** The reading was taken between these two monotonic times. */
    void see(long reading, long asked, long returned) {
      long nearest = Math.clamp(offset, reading - returned, reading - asked);
      if (!isKnown || !agree(nearest, offset)) {
        hasStepped = isKnown;
        since = returned;
        nearest = reading - returned;
      }
      isKnown = true;
      offset = nearest;
    }
  }

  private final Clock clock;
  private final Consumer<Pause> onStep;
  private final Witness router = new Witness();
  private final Witness own = new Witness();
  private volatile boolean isSet;
  private volatile long offset;
  private long confirmed;
  private String trouble = "";

  /** {@code onStep} is told the times that were given out before a step forward was believed. */
  ArchiveClock(Clock clock, Consumer<Pause> onStep) {
    this.clock = clock;
    this.onStep = onStep;
  }

  long monotonicMillis() {
    return clock.monotonicNanos() / 1_000_000;
  }

  /** Until a reading has been believed, this is the archiver's own wall clock. */
  long now() {
    return isSet ? monotonicMillis() + offset : clock.wallMillis();
  }

  /** What is wrong with the clocks; empty if nothing is. */
  String trouble() {
    return trouble;
  }

  /**
   * Takes a reading of the router that was asked for at a monotonic time, and has just arrived.
   * Returns the time to use for it; empty while no time is known.
   */
  OptionalLong take(long reading, long asked) {
    long returned = monotonicMillis();
    router.see(reading, asked, returned);
    long wall = clock.wallMillis();
    own.see(wall, returned, monotonicMillis());
    long nearest = Math.clamp(offset, reading - returned, reading - asked);
    if (isSet && agree(nearest, offset)) {
      offset = nearest;
    } else if (isBelieved(
        returned, agree(Math.clamp(own.offset, reading - returned, reading - asked), own.offset))) {
      if (isSet && router.offset > offset && router.since < returned) {
        onStep.accept(new Pause(confirmed, reading));
      }
      offset = router.offset;
      isSet = true;
    } else {
      trouble =
          isSet
              ? "the router's clock has jumped %s, so points are dated by the archiver's monotonic clock; correct the clocks"
                  .formatted(nearest > offset ? "forward" : "back")
              : "the clocks of the router and the archiver differ; correct them";
      return isSet ? OptionalLong.of(returned + offset + 1) : OptionalLong.empty();
    }
    confirmed = reading;
    trouble =
        Math.abs(own.offset - offset) > SKEW_MILLIS
            ? "the clocks of the router and the archiver differ, and points are dated by the"
                + " router's; correct the wrong one"
            : "";
    return OptionalLong.of(reading);
  }

  private boolean isBelieved(long now, boolean wallsAgree) {
    if (!isSet) {
      return wallsAgree || now - router.since >= START_MILLIS;
    }
    return (wallsAgree && (!own.hasStepped || now - own.since >= SETTLE_MILLIS))
        || (now - router.since >= SETTLE_MILLIS && !agree(own.offset, offset));
  }

  /** The time for a reading that need not be followed: itself, if it is plausible. */
  long checked(long reading, long asked) {
    long returned = monotonicMillis();
    return agree(Math.clamp(offset, reading - returned, reading - asked), offset)
        ? reading
        : returned + offset + 1;
  }

  private static boolean agree(long one, long other) {
    return Math.abs(one - other) <= TOLERANCE_MILLIS;
  }
}
