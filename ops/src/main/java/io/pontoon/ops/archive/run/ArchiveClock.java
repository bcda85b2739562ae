package io.pontoon.ops.archive.run;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.archive.Pause;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The clock that gives restorable points their times. It follows the router's clock. A reading of
 * the router's clock is trusted if it has advanced as much as the archiver's monotonic clock.
 * Otherwise the router's clock has jumped, and the archiver's wall clock helps to decide whether to
 * follow the jump.
 *
 * <p>Only {@link Cutter} passes in readings; any task may ask for the time.
 */
@NullMarked
final class ArchiveClock {
  /** Two clocks agree if they differ by less than this. */
  static final long TOLERANCE_MILLIS = 1_000;

  /**
   * How long a new run waits for the router's and the archiver's wall clocks to agree, if they
   * differ.
   */
  private static final long START_MILLIS = 5_000;

  /**
   * A clock jump is accepted if it persists this long: the clock was set on purpose, or the machine
   * slept.
   */
  private static final long SETTLE_MILLIS = 60_000;

  /**
   * The difference between the router's and the archiver's wall clocks above which a problem is
   * reported.
   */
  private static final long SKEW_MILLIS = 60_000;

  /** A wall clock's offset from the monotonic clock, and since when that offset has been stable. */
  private static final class Witness {
    private long offset;
    private long since;
    private boolean isKnown;
    private boolean hasStepped;

    /**
     * Records a reading that was taken between the monotonic times {@code asked} and {@code
     * returned}.
     */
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

  /** {@code onStep} receives the pause that results when a forward clock jump is accepted. */
  ArchiveClock(Clock clock, Consumer<Pause> onStep) {
    this.clock = clock;
    this.onStep = onStep;
  }

  long monotonicMillis() {
    return clock.monotonicNanos() / 1_000_000;
  }

  /**
   * The current time. Until a router reading is accepted, this is the archiver's own wall clock.
   */
  long now() {
    return isSet ? monotonicMillis() + offset : clock.wallMillis();
  }

  /** Describes the current problem with the clocks; empty if there is none. */
  String trouble() {
    return trouble;
  }

  /**
   * Processes a router clock reading that has just arrived and was requested at the monotonic time
   * {@code asked}. Returns the time to use for it; empty while no time is known.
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

  /**
   * Returns the reading if it is plausible, otherwise this clock's time. Does not adjust the clock.
   */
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
