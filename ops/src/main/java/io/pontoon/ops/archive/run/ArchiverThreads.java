package io.pontoon.ops.archive.run;

import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the archiver's tasks on threads, and begins a new run when the cluster needs one. */
@NullMarked
public final class ArchiverThreads {
  private static final long CHECK_MILLIS = 50;
  private static final long RESTART_MILLIS = 1_000;
  private static final Duration JOIN = Duration.ofSeconds(3);

  private final Archiver.Ports ports;
  private final Consumer<Archiver.Ending> onEnd;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread supervisor =
      Thread.ofPlatform().daemon().name("archiver").unstarted(this::supervise);
  private volatile Archiver archiver;

  private ArchiverThreads(Archiver.Ports ports, Archiver first, Consumer<Archiver.Ending> onEnd) {
    this.ports = ports;
    this.archiver = first;
    this.onEnd = onEnd;
  }

  /** Starts the archiver. {@code onEnd} is called if it ends before {@link #close}. */
  public static ArchiverThreads start(Archiver.Ports ports, Consumer<Archiver.Ending> onEnd)
      throws IOException {
    ArchiverThreads threads = new ArchiverThreads(ports, first(ports), onEnd);
    threads.supervisor.start();
    return threads;
  }

  private static Archiver first(Archiver.Ports ports) throws IOException {
    while (true) {
      try {
        return Archiver.start(ports, false);
      } catch (IOException | ServerException failed) {
        if (!isOutage(failed, ports)) {
          throw failed;
        }
        ports.events().accept(failed.getMessage() + " (retrying)");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RESTART_MILLIS));
      }
    }
  }

  /**
   * Whether a failure is a temporary outage. An unavailable or full store counts as an outage only
   * if the cluster already has archiving enabled. At the first start, a wrong setting is the more
   * likely cause.
   */
  private static boolean isOutage(Exception failure, Archiver.Ports ports) {
    if (failure instanceof ServerException cluster) {
      return cluster.error().matches("(CLUSTERDOWN|INDETERMINATE|LOADING|BUSY|TRYAGAIN) .*");
    }
    ClusterPort cluster = ports.cluster().get();
    try {
      return failure instanceof StoreException store
          && (store.kind() == StoreException.Kind.UNAVAILABLE
              || store.kind() == StoreException.Kind.FULL)
          && Archiver.info(cluster, "archive_enabled").equals("1");
    } finally {
      cluster.close();
    }
  }

  public boolean isRestorable() {
    return archiver.isRestorable();
  }

  private void supervise() {
    for (Archiver.Ending ending = run(); ending != null; ending = run()) {
      if (ending.reason() != Archiver.Reason.DIVERGED
          && ending.reason() != Archiver.Reason.FORGOTTEN) {
        onEnd.accept(ending);
        return;
      }
      ports.events().accept(ending.cause().getMessage() + "; starting again");
      if (!restart(ending.reason() == Archiver.Reason.DIVERGED)) {
        return;
      }
    }
  }

  /** Runs the archiver, and returns why its run has ended; null if {@link #close} ended it. */
  private Archiver.@Nullable Ending run() {
    Archiver current = archiver;
    ports
        .events()
        .accept("archiving to " + ports.store().url("") + ", timeline " + current.timeline().id());
    CountDownLatch over = new CountDownLatch(1);
    List<Thread> threads =
        current.tasks().stream().map(task -> begin(task, current, over)).toList();
    boolean closed = false;
    while (!closed && current.ending() == null) {
      closed = await(closing, CHECK_MILLIS);
    }
    over.countDown();
    Archiver.Ending ending = current.ending();
    boolean isStopped = ending != null && ending.reason() == Archiver.Reason.STOPPED;
    if ((closed || isStopped) && join(threads.get(0)) && join(threads.get(1))) {
      drain(current, isStopped);
    }
    if (threads.stream().allMatch(ArchiverThreads::join)) {
      current.close();
    }
    return closed ? null : current.ending();
  }

  private Thread begin(Archiver.Worker task, Archiver of, CountDownLatch over) {
    return Thread.ofPlatform()
        .daemon()
        .name("archiver task")
        .uncaughtExceptionHandler((_, fault) ->
            onEnd.accept(
                new Archiver.Ending(
                    Archiver.Reason.FAILED,
                    new IllegalStateException("the archiver has failed: " + fault, fault))))
        .start(() -> {
          boolean stops = false;
          while (!stops && of.ending() == null) {
            stops = await(over, task.step());
          }
        });
  }

  private void drain(Archiver current, boolean isStopped) {
    try {
      if (isStopped) {
        current.finish();
      } else {
        current.drain();
      }
    } catch (IOException | ServerException failed) {
      ports.events().accept("the last writes are left for the next start: " + failed.getMessage());
    }
  }

  private boolean restart(boolean newTimeline) {
    do {
      try {
        archiver = Archiver.start(ports, newTimeline);
        return true;
      } catch (IOException | ServerException failed) {
        ports.events().accept(failed.getMessage() + " (retrying)");
      }
    } while (!await(closing, RESTART_MILLIS));
    return false;
  }

  private static boolean await(CountDownLatch latch, long millis) {
    try {
      return latch.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private static boolean join(Thread thread) {
    try {
      return thread.join(JOIN);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Stops the archiver, after storing the last writes if the store and the cluster answer soon. */
  public void close() {
    closing.countDown();
    if (!join(supervisor)) {
      join(supervisor);
    }
  }
}
