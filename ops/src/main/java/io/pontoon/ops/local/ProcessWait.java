package io.pontoon.ops.local;

import io.pontoon.common.config.StartupException;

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
