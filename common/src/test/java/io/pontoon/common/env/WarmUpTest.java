package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class WarmUpTest {
  private static final class CompilingClock implements Clock {
    long seconds;
    long compiled = 1;

    @Override
    public long monotonicNanos() {
      return seconds * 1_000_000_000;
    }

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public long compilerMillis() {
      return compiled;
    }
  }

  private static long secondsUntilWarm(long maxMillis, int busySeconds) {
    CompilingClock clock = new CompilingClock();
    for (WarmUp warmUp = new WarmUp(clock, maxMillis); !warmUp.isWarm(); clock.seconds++) {
      clock.compiled += clock.seconds < busySeconds ? 600 : 20;
    }
    return clock.seconds;
  }

  @Test
  void itEndsWhenTheCompilersRestOrAtItsLimit() {
    assertEquals(8, secondsUntilWarm(30_000, 6));
    assertEquals(30, secondsUntilWarm(30_000, 100));
    assertEquals(0, secondsUntilWarm(0, 100));
  }
}
