package io.pontoon.router.script;

import io.pontoon.common.script.Invocation;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The scripts that the loops of one router run themselves. It bounds their number and so their
 * memory, and knows the long ones for SCRIPT KILL. Thread-safe.
 */
public final class RunningScripts {
  /** Bytes for a script at first. One that needs more begins again as a large one. */
  private static final long SMALL_BYTES = 1 << 20;

  private static final int SMALL_MAX = 256;
  private static final int LARGE_MAX = 2;
  private static final int LONG_MAX = 16;

  private final long largeBytes;
  private final Semaphore small;
  private final Semaphore large = new Semaphore(LARGE_MAX);
  private final Set<Run> longRuns = ConcurrentHashMap.newKeySet();
  private final AtomicInteger longCount = new AtomicInteger();
  private final AtomicLong smallEnded = new AtomicLong();
  private final AtomicLong largeEnded = new AtomicLong();

  /** Small scripts get a quarter of the heap together, and large ones an eighth. */
  public RunningScripts(long heapBytes) {
    small = new Semaphore(Math.clamp(heapBytes / 4 / SMALL_BYTES, 2 * LONG_MAX, SMALL_MAX));
    largeBytes = heapBytes / 8 / LARGE_MAX;
  }

  /** One script that runs. Its loop closes it; any may kill it. */
  final class Run {
    private final Invocation invocation;
    private final long since;
    private Semaphore permit;
    private volatile boolean killed;

    private Run(Invocation invocation, long since, Semaphore permit) {
      this.invocation = invocation;
      this.since = since;
      this.permit = permit;
    }

    Invocation invocation() {
      return invocation;
    }

    /** Monotonic nanoseconds. */
    long since() {
      return since;
    }

    long memoryMax() {
      return permit == large ? largeBytes : SMALL_BYTES;
    }

    /** Counts it among the long ones; returns false when there are too many. */
    boolean becomeLong() {
      return !longRuns.contains(this)
          && longCount.getAndUpdate(count -> count < LONG_MAX ? count + 1 : count) < LONG_MAX
          && longRuns.add(this);
    }

    /** Counts it among the large ones; returns false when there are too many. */
    boolean becomeLarge() {
      if (permit == small && large.tryAcquire()) {
        small.release();
        permit = large;
      }
      return permit == large;
    }

    boolean isKilled() {
      return killed;
    }

    void close() {
      if (longRuns.remove(this)) {
        longCount.decrementAndGet();
      }
      if (permit != null) {
        permit.release();
        (permit == large ? largeEnded : smallEnded).incrementAndGet();
      }
    }
  }

  /** A long script that its group runs. It takes no memory here, and can be killed. */
  Run inGroup(Invocation invocation, long now) {
    Run run = new Run(invocation, now, null);
    longCount.incrementAndGet();
    longRuns.add(run);
    return run;
  }

  /** Null when too many run. */
  Run begin(Invocation invocation, boolean isLarge, long now) {
    Semaphore permit = isLarge ? large : small;
    return permit.tryAcquire() ? new Run(invocation, now, permit) : null;
  }

  /** The number of large runs, or of small ones, that have ended. */
  long ended(boolean isLarge) {
    return (isLarge ? largeEnded : smallEnded).get();
  }

  public boolean hasLong() {
    return !longRuns.isEmpty();
  }

  /** Stops the long scripts, or the long functions; returns whether there was one. */
  boolean kill(boolean functions) {
    boolean any = false;
    for (Run run : longRuns) {
      if (run.invocation.script().isLibrary() == functions) {
        run.killed = true;
        any = true;
      }
    }
    return any;
  }

  Optional<Run> anyFunction() {
    return longRuns.stream().filter(run -> run.invocation.script().isLibrary()).findAny();
  }
}
