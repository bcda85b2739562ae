package io.pontoon.node.command;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Provides TIME for the scripts of one group. A script's first call returns the time at which its
 * router sent the script, so that it agrees with that router's own TIME and with scripts in other
 * groups. The results increase strictly, also from one script to the next.
 *
 * <p>The last time that a writing script has seen is replicated state. Read-only scripts run on one
 * replica, so their last time is stored separately. Owned by the group's lane.
 */
@NullMarked
public final class ScriptClock {
  /**
   * The largest allowed difference between a script's TIME and the time of its log entry. Keys
   * expire by the entry's time, so the two times must stay close. They can drift apart if a
   * router's clock is wrong, or if the script was queued for a long time. The entry's time can
   * itself be off by tens of milliseconds after a start.
   */
  private static final long SKEW_MAX_MICROS = 250_000;

  /**
   * The wall clocks count as set back if Unix time drops by at least this much relative to log
   * time.
   */
  private static final long SET_BACK_MILLIS = 1_000;

  /**
   * A time that a script has seen.
   *
   * @param micros Unix time
   * @param unixAhead how far Unix time was ahead of log time at that moment, in ms
   */
  private record Reading(long micros, long unixAhead) {
    static final Reading NONE = new Reading(0, 0);

    /**
     * The earliest time that the next TIME call may return, in microseconds. Returns 0 if the wall
     * clock has been set back since this reading. TIME can then go backwards too, as in Redis.
     */
    long successor(long unixAheadNow) {
      return unixAhead - unixAheadNow >= SET_BACK_MILLIS ? 0 : micros + 1;
    }
  }

  private Reading ofWrites = Reading.NONE;
  private Reading ofReads = Reading.NONE;

  /**
   * The result of the current script's first TIME call. {@code sentMicros} is when the router sent
   * the script.
   */
  public long first(Execution x, long sentMicros) {
    long ofEntry = x.toUnix(x.now) * 1000;
    long time = Math.clamp(sentMicros, ofEntry - SKEW_MAX_MICROS, ofEntry + SKEW_MAX_MICROS);
    time = Math.max(time, ofWrites.successor(x.unixAhead()));
    return x.spec().isWrite() ? time : Math.max(time, ofReads.successor(x.unixAhead()));
  }

  /** Records the last TIME of the script that has just ended. */
  public void advance(Execution x, long micros) {
    Reading reading = new Reading(micros, x.unixAhead());
    if (x.spec().isWrite()) {
      ofWrites = reading;
    } else {
      ofReads = reading;
    }
  }

  /** Encodes the replicated state; no bytes until a writing script has called TIME. */
  public byte[] write() {
    return ofWrites.equals(Reading.NONE)
        ? new byte[0]
        : ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(ofWrites.micros())
            .putLong(ofWrites.unixAhead())
            .array();
  }

  /** Replaces the replicated state by what {@link #write} encoded. */
  public void read(byte[] encoded) {
    ByteBuffer from = ByteBuffer.wrap(encoded);
    ofWrites = from.hasRemaining() ? new Reading(from.getLong(), from.getLong()) : Reading.NONE;
  }
}
