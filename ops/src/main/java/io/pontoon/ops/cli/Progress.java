package io.pontoon.ops.cli;

import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Tells people how far long work is. */
final class Progress {
  private static final int EVERY_MILLIS = 1_000;

  private Progress() {}

  /** One line every now and then, until the work is done. */
  static void showUntil(CountDownLatch done, Supplier<String> progress, PrintWriter out) {
    try {
      while (!done.await(EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
        out.println(progress.get());
        out.flush();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
