package io.pontoon.tests.bench.stages;

import io.pontoon.common.env.Clock;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.EventQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The virtual time of one cluster. It also reads the real clocks, whose cost is to be measured. */
@NullMarked
final class Timeline implements Clock {
  private static final long PATIENCE_NANOS = 600_000_000_000L;

  private final EventQueue events = new EventQueue();
  private long now = 1;

  long now() {
    return now;
  }

  void after(long nanos, Runnable event) {
    events.add(now + nanos, event);
  }

  /** Runs events until the condition holds; throws if that takes ten virtual minutes. */
  void runUntil(String what, BooleanSupplier condition) {
    long deadline = now + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      now = events.firstTime();
      if (now > deadline) {
        throw new IllegalStateException("timed out: " + what);
      }
      events.poll().run();
    }
  }

  @Override
  public long monotonicNanos() {
    Clock.system().monotonicNanos();
    return now;
  }

  /** A lane appears a quarter busy, so placement leaves its leaders together. */
  @Override
  public long threadNanos() {
    Clock.system().threadNanos();
    return now / 4;
  }

  @Override
  public long wallMillis() {
    Clock.system().wallMillis();
    return (SimWorld.EPOCH_NANOS + now) / 1_000_000;
  }
}
