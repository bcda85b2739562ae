package io.pontoon.router.script;

import io.pontoon.common.script.Invocation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
  private final Places small;
  private final Places large = new Places(LARGE_MAX);
  private final Places longPlaces = new Places(LONG_MAX);
  private final Set<Run> longRuns = ConcurrentHashMap.newKeySet();
  private final AtomicLong smallEnded = new AtomicLong();
  private final AtomicLong largeEnded = new AtomicLong();
  private volatile boolean allowsDebug;

  /** Small scripts get a quarter of the heap together, and large ones an eighth. */
  public RunningScripts(long heapBytes) {
    small = new Places(Math.clamp(heapBytes / 4 / SMALL_BYTES, 2 * LONG_MAX, SMALL_MAX));
    largeBytes = heapBytes / 8 / LARGE_MAX;
  }

  /** Sets whether scripts may call DEBUG PROTOCOL and SLEEP. */
  public void allowDebug(boolean allowed) {
    allowsDebug = allowed;
  }

  boolean allowsDebug() {
    return allowsDebug;
  }

  /** A number of places, of which one private keyspace can take at most half. */
  private static final class Places {
    private final int max;
    private final AtomicInteger taken = new AtomicInteger();
    private final Map<String, Integer> byKeyspace = new ConcurrentHashMap<>();

    Places(int max) {
      this.max = max;
    }

    boolean tryTake(String keyspace) {
      if (!keyspace.isEmpty() && count(keyspace, 1) > max / 2
          || taken.getAndUpdate(now -> now < max ? now + 1 : now) >= max) {
        count(keyspace, -1);
        return false;
      }
      return true;
    }

    /** Takes a place even beyond the bound. */
    void take(String keyspace) {
      count(keyspace, 1);
      taken.incrementAndGet();
    }

    void release(String keyspace) {
      count(keyspace, -1);
      taken.decrementAndGet();
    }

    private int count(String keyspace, int change) {
      Integer count =
          keyspace.isEmpty()
              ? null
              : byKeyspace.merge(
                  keyspace, change, (had, more) -> had + more == 0 ? null : had + more);
      return count == null ? 0 : count;
    }
  }

  /** One script that runs. Its loop closes it; any may kill it. */
  final class Run {
    private final Invocation invocation;
    private final long since;
    private final String keyspace;
    private Places permit;
    private volatile boolean killed;

    private Run(Invocation invocation, String keyspace, long since, Places permit) {
      this.keyspace = keyspace;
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
      return !longRuns.contains(this) && longPlaces.tryTake(keyspace) && longRuns.add(this);
    }

    /** Counts it among the large ones; returns false when there are too many. */
    boolean becomeLarge() {
      if (permit == small && large.tryTake(keyspace)) {
        small.release(keyspace);
        permit = large;
      }
      return permit == large;
    }

    /** Users of a private keyspace can see and stop only its own scripts. */
    private boolean isVisibleTo(ScriptOwner viewer) {
      return !viewer.isPrivate() || viewer.keyspace().equals(keyspace);
    }

    boolean isKilled() {
      return killed;
    }

    void close() {
      if (longRuns.remove(this)) {
        longPlaces.release(keyspace);
      }
      if (permit != null) {
        permit.release(keyspace);
        (permit == large ? largeEnded : smallEnded).incrementAndGet();
      }
    }
  }

  /** A long script that its group runs. It takes no memory here, and can be killed. */
  Run inGroup(Invocation invocation, String keyspace, long now) {
    Run run = new Run(invocation, keyspace, now, null);
    longPlaces.take(keyspace);
    longRuns.add(run);
    return run;
  }

  /** Null when too many run. */
  Run begin(Invocation invocation, String keyspace, boolean isLarge, long now) {
    Places permit = isLarge ? large : small;
    return permit.tryTake(keyspace) ? new Run(invocation, keyspace, now, permit) : null;
  }

  /** The number of large runs, or of small ones, that have ended. */
  long ended(boolean isLarge) {
    return (isLarge ? largeEnded : smallEnded).get();
  }

  public boolean hasLong() {
    return !longRuns.isEmpty();
  }

  /** Stops the long scripts, or the long functions; returns whether there was one. */
  boolean kill(boolean functions, ScriptOwner by) {
    boolean any = false;
    for (Run run : longRuns) {
      if (run.invocation.script().isLibrary() == functions && run.isVisibleTo(by)) {
        run.killed = true;
        any = true;
      }
    }
    return any;
  }

  Optional<Run> anyFunction(ScriptOwner viewer) {
    return longRuns.stream()
        .filter(run -> run.invocation.script().isLibrary() && run.isVisibleTo(viewer))
        .findAny();
  }
}
