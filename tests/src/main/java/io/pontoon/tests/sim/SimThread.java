package io.pontoon.tests.sim;

import io.pontoon.common.env.Scheduler;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * One thread of one life of a process. What it is given runs in order, one thing at a time, while
 * the process lives and is not paused. A piece of work happens at one instant; what it would have
 * taken (the disk above all) is added to the thread's time, which all that it sends and plans
 * counts from, and nothing else runs on it before that has passed.
 */
public final class SimThread implements Scheduler {
  /** What any piece of work costs at least, so that time moves on whatever happens. */
  private static final long COST_NANOS = 2_000;

  /** So much work is done in one event of the world: it saves events, and changes no order. */
  private static final long TURN_NANOS = 30_000;

  private static final int OVERTAKEN_MAX = 4;

  private final SimWorld world;
  private final ProcessRun processRun;
  private final String name;
  private final Runnable turn = this::turn;
  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private final ArrayDeque<Runnable> last = new ArrayDeque<>();
  private boolean planned;
  private int overtaken;
  private long busyUntil;
  private int readsUntilStall;
  private BooleanSupplier stallsAlways = () -> false;
  private long stallNanos;

  /** Nanoseconds that the work in hand has taken so far. */
  long spent;

  SimThread(SimWorld world, ProcessRun processRun, String name) {
    this.world = world;
    this.processRun = processRun;
    this.name = name;
  }

  ProcessRun processRun() {
    return processRun;
  }

  @Override
  public void execute(Runnable work) {
    if (!processRun.isOver()) {
      ready.add(work);
      plan(world.now());
    }
  }

  @Override
  public void schedule(Runnable work, long delayNanos) {
    if (!processRun.isOver()) {
      world.after(processRun.clock().trueNanos(delayNanos), () -> execute(work));
    }
  }

  @Override
  public void executeLast(Runnable work) {
    if (!processRun.isOver()) {
      last.add(work);
      plan(world.now());
    }
  }

  /** Makes the thread stand still for so long after its {@code reads}th clock read from now. */
  void stallAtClockRead(int reads, long nanos) {
    readsUntilStall = reads;
    stallNanos = nanos;
  }

  /** Makes the thread stand still for so long after each clock read while a condition holds. */
  void stallAtClockReads(BooleanSupplier condition, long nanos) {
    stallsAlways = condition;
    stallNanos = nanos;
  }

  /** Counts a clock read; returns for how many nanoseconds the thread stalls after it. */
  long clockRead() {
    boolean due = readsUntilStall > 0 && --readsUntilStall == 0;
    return due || stallsAlways.getAsBoolean() ? stallNanos : 0;
  }

  boolean isIdle() {
    return ready.isEmpty() && last.isEmpty();
  }

  /** In a slow process a short timer is always due, and must not starve the last tasks. */
  private Runnable next() {
    overtaken = last.isEmpty() || processRun.slowness() == 1 ? 0 : overtaken + 1;
    if (ready.isEmpty() || overtaken > OVERTAKEN_MAX) {
      overtaken = 0;
      return last.poll();
    }
    return ready.poll();
  }

  private void forget() {
    ready.clear();
    last.clear();
  }

  private void plan(long from) {
    if (!planned) {
      planned = true;
      world.at(Math.max(from, busyUntil), turn);
    }
  }

  private void turn() {
    if (processRun.isOver() || processRun.isDark()) {
      forget();
      return;
    }
    if (processRun.pausedUntil() > world.time()) {
      world.at(processRun.pausedUntil(), turn);
      return;
    }
    spent = 0;
    for (Runnable work = next(); work != null; work = spent < TURN_NANOS ? next() : null) {
      spent += COST_NANOS * processRun.slowness();
      if (!world.run(this, work)) {
        forget();
        return;
      }
    }
    busyUntil = world.time() + spent;
    spent = 0;
    planned = false; // not before: what comes during the work waits for its end
    if (!isIdle()) {
      plan(busyUntil);
    }
  }

  @Override
  public String toString() {
    return processRun + " " + name;
  }
}
