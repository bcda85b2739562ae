package io.pontoon.tests.bench.stages;

import com.sun.management.ThreadMXBean;
import io.pontoon.common.env.Scheduler;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/** An event loop in virtual time, which counts the processor time and allocation of its tasks. */
@NullMarked
final class Stage implements Scheduler {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The time that a thread takes to wake up, during which further input arrives. */
  private static final long WAKE_NANOS = 100_000;

  private final Timeline time;
  private final Runnable turn = this::turn;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> lastTasks = new ArrayDeque<>();
  private boolean isScheduled;
  private long nanos;
  private long bytes;

  Stage(Timeline time) {
    this.time = time;
  }

  long nanos() {
    return nanos;
  }

  long allocatedBytes() {
    return bytes;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    wake();
  }

  @Override
  public void executeLast(Runnable task) {
    lastTasks.add(task);
    wake();
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    time.after(Math.max(0, delayNanos), () -> execute(task));
  }

  private void wake() {
    if (!isScheduled) {
      isScheduled = true;
      time.after(WAKE_NANOS, turn);
    }
  }

  private void turn() {
    bytes -= THREADS.getCurrentThreadAllocatedBytes();
    nanos -= THREADS.getCurrentThreadCpuTime();
    while (!tasks.isEmpty() || !lastTasks.isEmpty()) {
      (tasks.isEmpty() ? lastTasks : tasks).remove().run();
    }
    nanos += THREADS.getCurrentThreadCpuTime();
    bytes += THREADS.getCurrentThreadAllocatedBytes();
    isScheduled = false;
  }
}
