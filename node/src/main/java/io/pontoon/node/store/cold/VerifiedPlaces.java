package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A two-way cache of the values that were verified in the current cycle, because a command asks for
 * a value's address many times. A miss only repeats the verification.
 */
@NullMarked
final class VerifiedPlaces {
  private static final int ENTRIES = 512;
  private static final long CYCLE_STEP = 1L << Stub.PLACE_BITS;

  /** Each entry is a cycle and a place. Allocated at first use, so that idle groups stay small. */
  private long[] entries = new long[0];

  private long cycle = CYCLE_STEP;

  void nextCycle() {
    cycle += CYCLE_STEP;
    if (cycle == 0) {
      Arrays.fill(entries, 0);
      cycle = CYCLE_STEP;
    }
  }

  boolean contains(long place) {
    if (entries.length == 0) {
      return false;
    }
    int first = first(place);
    return entries[first] == (cycle | place) || entries[first + 1] == (cycle | place);
  }

  void add(long place) {
    if (entries.length == 0) {
      entries = new long[ENTRIES];
    }
    int first = first(place);
    entries[first + 1] = entries[first];
    entries[first] = cycle | place;
  }

  private static int first(long place) {
    return (int) KeyHash.mix(place) & (ENTRIES - 2);
  }
}
