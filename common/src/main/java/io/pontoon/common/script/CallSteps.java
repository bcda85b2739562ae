package io.pontoon.common.script;

import org.jspecify.annotations.NullMarked;

/**
 * The steps that a script's calls count against its limit, in a group and in a router alike. The
 * prices are part of what replicas agree on.
 */
@NullMarked
public final class CallSteps {
  private static final long STEPS_OF_CALL = 100;
  private static final int BYTES_OF_STEP = 16;

  private CallSteps() {}

  /** {@code bytes}: of the calls' arguments and replies together. */
  public static long of(long calls, long bytes) {
    return calls * STEPS_OF_CALL + bytes / BYTES_OF_STEP;
  }
}
