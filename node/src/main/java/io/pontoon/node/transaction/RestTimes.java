package io.pontoon.node.transaction;

import io.pontoon.node.run.RecentChanges;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * For how long keys have not changed at this replica: what several leaders answer was true at one
 * moment when all of it had rested since then. Keys share 256 stripes, so one may seem to have
 * changed when another has.
 *
 * <p>Time passes in the duty cycles of the replica's lane: what changes in one is taken to have
 * changed when the next begins. Of this replica only, in no snapshot and no digest. Not
 * thread-safe: owned by the lane of its group.
 */
public final class RestTimes {
  private static final int STRIPES = 256;
  private static final int CYCLES = 64;

  /** In which cycle each stripe last changed. */
  private final long[] changed = new long[STRIPES];

  /** When the latest cycles began, monotonic nanoseconds. */
  private final long[] began = new long[CYCLES];

  private final CRC32C hash = new CRC32C();
  private final RecentChanges recent = new RecentChanges();
  private long cycle;

  /** The same changes by log index, and for single keys. */
  public RecentChanges recent() {
    return recent;
  }

  /** A duty cycle begins. */
  public void begin(long now) {
    if (cycle == 0) {
      Arrays.fill(began, now);
    }
    if (cycle == 0 || now != began[at(cycle)]) {
      cycle++;
      began[at(cycle)] = now;
    }
  }

  private static int at(long cycle) {
    return (int) (cycle % CYCLES);
  }

  /** By all of its bytes: an application's keys often differ in the middle alone. */
  private int stripe(byte[] key, int offset, int length) {
    hash.reset();
    hash.update(key, offset, length);
    return (int) hash.getValue() & STRIPES - 1;
  }

  public void changed(byte[] key, int offset, int length) {
    changed[stripe(key, offset, length)] = cycle;
    recent.changed(key, offset, length);
  }

  /** All keys may have changed. */
  public void allChanged() {
    Arrays.fill(changed, cycle);
    recent.allChanged();
  }

  /** For how long the key has surely not changed, as of this cycle's beginning, nanoseconds. */
  public long nanos(byte[] key, int offset, int length) {
    long last = changed[stripe(key, offset, length)];
    if (last == cycle) {
      return 0;
    }
    long after = Math.max(last + 1, cycle - CYCLES + 1);
    return began[at(cycle)] - began[at(after)];
  }
}
