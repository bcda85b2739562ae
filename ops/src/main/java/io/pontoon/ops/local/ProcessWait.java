package io.pontoon.ops.local;

import io.pontoon.common.config.StartupException;
import java.util.function.Supplier;

/**
 * Waits for what another process does: the one place that may sleep, since nothing tells of a
 * foreign process's progress.
 */
public final class ProcessWait {
  private static final int STEP_MILLIS = 20;

  private ProcessWait() {}

  /** A question about the world outside. */
  @FunctionalInterface
  public interface Question {
    boolean answer() throws StartupException;
  }

  /**
   * As {@link #until}, but waits for another period whenever {@code progress} has changed in one.
   */
  public static boolean whileProgressing(int seconds, Supplier<String> progress, Question question)
      throws StartupException {
    String before = progress.get();
    while (!until(seconds, question)) {
      String after = progress.get();
      if (after.isEmpty() || after.equals(before)) {
        return false;
      }
      before = after;
    }
    return true;
  }

  /** Whether the answer became yes within {@code seconds}. */
  public static boolean until(int seconds, Question question) throws StartupException {
    for (int waited = 0; !question.answer(); waited += STEP_MILLIS) {
      if (waited >= seconds * 1000) {
        return false;
      }
      try {
        Thread.sleep(STEP_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new StartupException("interrupted", e);
      }
    }
    return true;
  }
}
