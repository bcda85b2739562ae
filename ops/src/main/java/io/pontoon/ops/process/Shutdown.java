package io.pontoon.ops.process;

import io.pontoon.common.config.StartupException;
import java.io.PrintWriter;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A clean end at SIGINT or SIGTERM: what runs is closed, the last started first, "stopped" is
 * printed and the exit code is 0. The main thread adds, waits and closes; the JVM's shutdown thread
 * only tells it and waits. A second signal ends the process at once.
 */
public final class Shutdown {
  /** A close that hangs must not keep the process: what was acknowledged is in the log already. */
  private static final int GRACE_SECONDS = 10;

  private final CountDownLatch asked = new CountDownLatch(1);
  private final CountDownLatch left = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Deque<Components.Running> parts = new ConcurrentLinkedDeque<>();
  private final PrintWriter out;
  private volatile boolean serving;
  private volatile boolean onPurpose;
  private volatile StartupException failure;
  private volatile int exitCode;

  private Shutdown(PrintWriter out) {
    this.out = out;
  }

  public static Shutdown install(PrintWriter out) {
    Shutdown shutdown = new Shutdown(out);
    SecondSignal.endsAtOnce();
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown::onSignal, "shutdown"));
    return shutdown;
  }

  public <T extends Components.Running> T closing(T part) {
    parts.push(part);
    return part;
  }

  /**
   * Waits for the signal, closes, and lets the process end with 0. Before this call a signal ends
   * it with the signal's own code.
   *
   * @throws StartupException when {@link #fail} was called: then the process ends with another code
   */
  public void serveUntilAsked() throws StartupException {
    serveUntilAsked(() -> {});
  }

  /** {@code departure}: what is done after the signal, before anything closes; it may take long. */
  public void serveUntilAsked(Runnable departure) throws StartupException {
    serving = true;
    try {
      asked.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    serving = failure == null;
    if (serving) {
      departure.run();
    }
    left.countDown();
    closeAll();
    closed.countDown();
    if (failure != null) {
      throw failure;
    }
  }

  /** Something that ran cannot go on; everything stops. From any thread. */
  public void fail(StartupException why) {
    if (failure == null && !onPurpose) {
      failure = why;
    }
    asked.countDown();
  }

  /** What was to be done is done; everything stops, as after a signal. From any thread. */
  public void end() {
    asked.countDown();
  }

  /** Sets the exit code of an orderly stop, in the place of 0; at the latest in the departure. */
  public void exitCode(int code) {
    exitCode = code;
  }

  /** From now on it is no failure when something that ran stops by itself. */
  void endsOnPurpose() {
    onPurpose = true;
  }

  /** Whether somebody has asked for the end, or something failed. Any thread. */
  public boolean isAsked() {
    return asked.getCount() == 0;
  }

  /** Waits up to {@code millis} for the signal; whether it came. */
  public boolean askedWithin(long millis) {
    try {
      return asked.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  public void closeAll() {
    for (Components.Running part = parts.poll(); part != null; part = parts.poll()) {
      part.close();
    }
  }

  private void onSignal() {
    asked.countDown();
    if (!serving) {
      return;
    }
    try {
      left.await();
      boolean inTime = closed.await(GRACE_SECONDS, TimeUnit.SECONDS);
      out.println(
          inTime ? "stopped" : "stopped; not everything closed within " + GRACE_SECONDS + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    out.flush();
    // Otherwise the exit code would be the signal's: an ordered stop is no failure.
    Runtime.getRuntime().halt(exitCode);
  }
}
