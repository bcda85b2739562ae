package io.pontoon.common.probe;

import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.State;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** The results of the probes of one link, and the state that follows from them. Pure. */
@NullMarked
final class LinkHistory {
  /** The shortest of this many round trips counts, so that a passing queue is no fault. */
  static final int SAMPLES = 8;

  /** A link is slow if its round trip has doubled, and has grown by this much on top. */
  static final long SLOW_NANOS = 40_000_000;

  /** A link stays unstable this long after its second failure, and twice as long after the next. */
  static final long UNSTABLE_NANOS = 10_000_000_000L;

  private static final long UNSTABLE_NANOS_MAX = 120_000_000_000L;

  /** A longer round trip becomes the usual one after one to two of these periods. */
  private static final long USUAL_NANOS = 3_600_000_000_000L;

  private final long[] samples = new long[SAMPLES];
  private long sampled;
  private long usual = Long.MAX_VALUE;
  private long usualBefore = Long.MAX_VALUE;
  private long usualSince;
  private State fault = State.GOOD;
  private GrowingWait unstableFor = newWait();
  private boolean isUnstable;
  private long unstableUntil;

  /** Whether the present failure says nothing about the link's stability. */
  private boolean isExcused = true;

  private long run;

  private static GrowingWait newWait() {
    return new GrowingWait(UNSTABLE_NANOS / 2, UNSTABLE_NANOS_MAX);
  }

  boolean isUsable() {
    return fault.isUsable();
  }

  /** Records a failure; {@code kind} is one of the states that are not usable. */
  void failed(State kind) {
    fault = kind;
  }

  /** Keeps the present failure from counting against the link, as if its cause were elsewhere. */
  void excuse() {
    isExcused = true;
  }

  /** Records the reply to a small probe. A restart of the node is not a failure of its link. */
  void answered(long itsRun, long roundTrip, long now) {
    if (itsRun != run) {
      run = itsRun;
      isExcused = true;
      isUnstable = false;
      unstableFor = newWait();
    }
    samples[(int) (sampled++ % SAMPLES)] = roundTrip;
    if (usual == Long.MAX_VALUE || now - usualSince >= USUAL_NANOS) {
      usualBefore = usual;
      usual = roundTrip;
      usualSince = now;
    }
    usual = Math.min(usual, roundTrip);
  }

  /** Records the reply to a large probe, which proves that the link works. */
  void works(long now) {
    if (!isUsable() && !isExcused) {
      long wait = unstableFor.nanos(now);
      isUnstable = wait >= UNSTABLE_NANOS;
      unstableUntil = now + wait;
      unstableFor.failed(now);
    }
    fault = State.GOOD;
    isExcused = false;
  }

  /** The shortest recent round trip; 0 until there are enough samples. */
  long roundTrip() {
    return sampled < SAMPLES ? 0 : Math.max(1_000, Arrays.stream(samples).min().orElseThrow());
  }

  /** Whether the latest round trip was slow, but not yet all of the recent ones. */
  boolean isSlowing() {
    return sampled >= SAMPLES
        && isSlow(samples[(int) ((sampled - 1) % SAMPLES)])
        && !isSlow(roundTrip());
  }

  private boolean isSlow(long roundTrip) {
    return (roundTrip - SLOW_NANOS) / 2 > Math.min(usual, usualBefore);
  }

  /** {@code lag} is the sum of the {@link LoopLag}s at both ends. */
  LinkReport.Link link(int node, long lag, long now) {
    isUnstable &= now - unstableUntil < 0;
    long roundTrip = roundTrip();
    State state = fault;
    if (isUsable() && isUnstable) {
      state = State.UNSTABLE;
    } else if (isUsable() && isSlow(roundTrip - 2 * lag)) {
      state = State.SLOW;
    }
    return new LinkReport.Link(node, state, Math.clamp(roundTrip / 1_000, 0, Integer.MAX_VALUE));
  }
}
