package io.pontoon.router.auth;

import java.util.Comparator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Work that must not hold up an event loop, above all slow hashes. The more tasks a sender has
 * waiting, the further back its next one stands, so a flood of logins delays only its own.
 * Thread-safe.
 */
final class HashingQueue {
  /** Of one sender, and ten times that of all. */
  private static final int WAITING_MAX = 10_000;

  private record Task(int rank, long order, Object sender, Runnable work) {}

  private final Executor executor;
  private final Queue<Task> tasks =
      new PriorityBlockingQueue<>(
          16, Comparator.comparingInt(Task::rank).thenComparingLong(Task::order));
  private final Map<Object, Integer> waiting = new ConcurrentHashMap<>();
  private final AtomicLong order = new AtomicLong();

  HashingQueue(Executor executor) {
    this.executor = executor;
  }

  /** False, and nothing is done, when too much waits. */
  boolean submit(Object sender, Runnable work) {
    int rank = waiting.merge(sender, 1, Integer::sum);
    if (rank > WAITING_MAX || tasks.size() >= 10 * WAITING_MAX) {
      done(sender);
      return false;
    }
    tasks.add(new Task(rank, order.incrementAndGet(), sender, work));
    executor.execute(this::runNext);
    return true;
  }

  private void runNext() {
    Task task = tasks.remove();
    try {
      task.work.run();
    } finally {
      done(task.sender);
    }
  }

  private void done(Object sender) {
    waiting.compute(sender, (same, count) -> count == 1 ? null : count - 1);
  }
}
