package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Machine;

/**
 * The generator behind Redis's {@code math.random}: POSIX {@code lrand48}. Each run has its own,
 * which begins like that of a Redis that was just started.
 */
public final class Rand48 {
  private long state = 0x1234ABCD330EL;

  private Rand48() {}

  /** The generator of this run. */
  public static Rand48 of(Machine machine) {
    return machine.libraryState(Rand48.class, Rand48::new);
  }

  /** Sets all 48 bits of the state. */
  public void setState(long bits) {
    state = bits;
  }

  void seed(int seed) {
    state = (long) seed << 16 | 0x330E;
  }

  /** At least 0 and less than 1. */
  double next() {
    state = (state * 0x5DEECE66DL + 0xB) & 0xffff_ffff_ffffL;
    return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
