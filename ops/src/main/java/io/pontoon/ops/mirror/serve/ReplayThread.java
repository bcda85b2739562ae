package io.pontoon.ops.mirror.serve;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that owns the state. It advances the state, and runs other threads' tasks at cuts. */
@NullMarked
final class ReplayThread {
  private static final Logger log = LoggerFactory.getLogger(ReplayThread.class);
  private static final Duration STOP_WAIT = Duration.ofSeconds(3);

  /** Creates the state. */
  @FunctionalInterface
  interface Source {
    MirrorState open() throws IOException;
  }

  /** Work that needs the state at a cut. The replay is held until it returns. */
  @FunctionalInterface
  interface Task<T> {
    T run(MirrorState state) throws IOException;
  }

  private record Queued<T>(Task<T> task, CompletableFuture<T> result) {
    void run(MirrorState state) {
      try {
        result.complete(task.run(state));
      } catch (IOException | RuntimeException failed) {
        result.completeExceptionally(failed);
      }
    }
  }

  private final MirrorStatus status;
  private final Clock clock;
  private final PollSchedule schedule = new PollSchedule();

  /** Holds at most one task for each connection, and one for dumps. */
  private final Queue<Queued<?>> tasks = new ConcurrentLinkedQueue<>();

  private volatile @Nullable Thread thread;
  private volatile boolean isStopping;
  private @Nullable MirrorState state;
  private boolean wasReady;

  /** The time of the next call to the state, in ms. */
  private long nextPoll;

  /** Until this time a replay that is behind runs no tasks, so that they cannot starve it. */
  private long nextTasks;

  /** The beginning and the end of the last {@link #hold}. */
  private long heldSince;

  private long heldUntil;

  ReplayThread(MirrorStatus status, Clock clock) {
    this.status = status;
    this.clock = clock;
    nextPoll = now();
    nextTasks = nextPoll;
    heldSince = nextPoll;
    heldUntil = nextPoll;
  }

  void start(Source source, BacklogWriter sink, Consumer<Throwable> onFailure) {
    Consumer<Throwable> unlessStopping =
        failure -> {
          if (!isStopping) {
            onFailure.accept(failure);
          }
        };
    Thread created =
        Thread.ofPlatform()
            .name("replay")
            .daemon()
            .uncaughtExceptionHandler((_, failure) -> unlessStopping.accept(failure))
            .unstarted(() -> run(source, sink, unlessStopping));
    thread = created;
    created.start();
  }

  /** Runs a task at the next cut, unless its result is cancelled before. Any thread may call it. */
  <T> CompletableFuture<T> atCut(Task<T> task) {
    Queued<T> queued = new Queued<>(task, new CompletableFuture<>());
    tasks.add(queued);
    var _ = queued.result.whenComplete((_, _) -> tasks.remove(queued));
    LockSupport.unpark(thread);
    return queued.result;
  }

  /**
   * Keeps the state at its cut for so long, while tasks still run. A hold cannot be extended, and
   * the replay may then catch up for as long as it was held. Only a task may call this.
   */
  void hold(long millis) {
    if (now() >= heldUntil) {
      heldSince = now();
      heldUntil = heldSince + millis;
      nextPoll = heldUntil;
    }
  }

  /** Ends a hold early. Only a task may call this. */
  void release() {
    if (now() < heldUntil) {
      heldUntil = now();
      nextPoll = heldUntil;
    }
  }

  private void run(Source source, BacklogWriter sink, Consumer<Throwable> onFailure) {
    try (sink) {
      while (!isStopping) {
        if (now() >= nextPoll) {
          poll(source, sink);
        }
        boolean isBehind = now() >= nextPoll;
        if (!isBehind || now() >= nextTasks) {
          runTasks();
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(nextPoll - now()));
      }
    } catch (IOException fatal) {
      onFailure.accept(fatal);
    } finally {
      if (state != null) {
        state.close();
      }
    }
  }

  private void poll(Source source, BacklogWriter sink) throws IOException {
    try {
      if (state == null) {
        state = source.open();
      }
      boolean hasAdvanced = state.advance(sink);
      publishStatus();
      if (hasAdvanced) {
        schedule.advanced(now(), status.state.cutTime());
      } else {
        status.idlePolls.incrementAndGet();
        nextPoll = now() + schedule.afterNothing(now());
      }
      if (status.storeProblem != null) {
        status.storeProblem = null;
        log.info("the store answers again");
      }
    } catch (StoreException failed) {
      storeFailed(failed);
    }
  }

  /** Shows the state's status to the other threads. Only this thread may call it. */
  void publishStatus() {
    if (state == null) {
      return;
    }
    MirrorState.Status latest = state.status();
    if (latest.ready() && !status.state.ready()) {
      log.info("ready with {} keys, as of {}", latest.keys(), Times.shown(latest.cutTime()));
    }
    wasReady |= latest.ready();
    status.state = latest;
  }

  /** At the start, a refusal means wrong settings. Later it may be a rotation of credentials. */
  private void storeFailed(StoreException failed) throws StoreException {
    if (!wasReady
        && (failed.kind() == StoreException.Kind.DENIED
            || failed.kind() == StoreException.Kind.INVALID)) {
      throw failed;
    }
    publishStatus();
    if (status.storeProblem == null && !isStopping) {
      log.warn("{}. Retrying; followers keep their last cut", failed.getMessage());
    }
    status.storeErrors.inc();
    status.storeProblem = ErrorText.of(failed);
    nextPoll = now() + schedule.afterFailure();
  }

  private void runTasks() {
    MirrorState current = state;
    if (tasks.isEmpty() || current == null || !current.isAtCut()) {
      return;
    }
    long began = now();
    for (Queued<?> queued : List.copyOf(tasks)) {
      if (!queued.result.isDone()) {
        queued.run(current);
      }
    }
    nextTasks = Math.max(2 * now() - began, 2 * heldUntil - heldSince);
    if (!tasks.isEmpty()) {
      LockSupport.unpark(thread); // A task may have used up the permit of a later one.
    }
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  /** Waits only briefly, because a long load or a call to the store may ignore the interrupt. */
  void stop() {
    isStopping = true;
    Thread running = thread;
    try {
      if (running != null) {
        running.interrupt();
        running.join(STOP_WAIT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
