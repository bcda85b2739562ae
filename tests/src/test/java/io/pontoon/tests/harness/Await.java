package io.pontoon.tests.harness;

import io.pontoon.common.env.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition, never for a time: the deadline only says when to give up. */
public final class Await {
  /**
   * How long anything may take that happens by itself: so long that only what never comes exceeds
   * it, however much else the machine does. A shorter bound would be a statement about the machine.
   */
  public static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final long POLL_NANOS = 5_000_000;
  private static final long POLL_NANOS_MAX = 500_000_000;

  private Await() {}

  /**
   * Returns as soon as {@code condition} holds.
   *
   * @throws AssertionError when it does not hold within {@code deadline}, naming {@code what}
   */
  public static void until(String what, Duration deadline, BooleanSupplier condition) {
    until(() -> what, deadline, condition);
  }

  public static void until(Supplier<String> what, Duration deadline, BooleanSupplier condition) {
    long begun = Clock.system().monotonicNanos();
    while (!condition.getAsBoolean()) {
      long waited = Clock.system().monotonicNanos() - begun;
      if (waited > deadline.toNanos()) {
        throw new AssertionError("not within " + deadline.toSeconds() + " s: " + what.get());
      }
      // Ever more rarely: each question takes processor time from what is awaited.
      LockSupport.parkNanos(Math.clamp(waited / 50, POLL_NANOS, POLL_NANOS_MAX));
    }
  }

  /** Lets a fault last for so long. No answer is judged by it. */
  public static void elapse(Duration time) {
    long end = Clock.system().monotonicNanos() + time.toNanos();
    until(
        "the time to pass", time.plusSeconds(60), () -> Clock.system().monotonicNanos() - end >= 0);
  }
}
