package io.pontoon.router.pipeline;

import io.pontoon.router.request.ClientContext;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Leaves the commands of a shared connection in its socket while they cannot be sent. Libraries
 * write each caller's command separately, and waking the loop for a command costs more than routing
 * it.
 */
@NullMarked
final class ReadPause {
  /**
   * The longest time for which the socket is left unread. A stalled run must not keep later
   * commands unread, because their deadlines start only when they are read.
   */
  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The fewest steps in a run for which pausing the socket is worthwhile. A pause costs two system
   * calls and a turn of the loop.
   */
  private static final int STEPS_MIN = 8;

  /**
   * The socket is not paused if more than this many steps are queued. That indicates a bulk load,
   * which already has large socket reads, and whose parsing should overlap the run in flight.
   */
  private static final int STEPS_MAX = 128;

  private static final int BYTES_MAX = 128 << 10;

  /** A fast client needs about this long to handle a reply and write its next command. */
  private static final long CALLER_NANOS = TimeUnit.MICROSECONDS.toNanos(20);

  private static final long CALLERS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

  private final ClientContext client;
  private boolean isPaused;
  private boolean hasBoundTimer;

  ReadPause(ClientContext client) {
    this.client = client;
  }

  /**
   * Called when a command arrives during a run. {@code steps} and {@code bytes} are the pipeline's
   * new size.
   */
  void behind(Run run, int steps, long bytes) {
    if (isPaused || run.count < STEPS_MIN || steps > STEPS_MAX || bytes > BYTES_MAX) {
      return;
    }
    set(true);
    // A single timer ends whichever pause is active when it fires. A timer for each pause would
    // wake the loop too often.
    if (!hasBoundTimer) {
      hasBoundTimer = true;
      client.loop().later(NANOS_MAX, this::onBound);
    }
  }

  private void onBound() {
    hasBoundTimer = false;
    end();
  }

  /**
   * Pauses while the next run waits for {@code callers} more commands, for at most {@code
   * nanosLeft}.
   */
  void forCallers(int callers, long nanosLeft) {
    long nanos = nanosFor(callers, nanosLeft);
    if (!isPaused && nanos > 0) {
      set(true);
      client.loop().later(nanos, this::end);
    }
  }

  /**
   * How many nanoseconds to leave the socket unread while {@code callers} more commands are
   * expected; 0 for no pause. The next run waits for those commands for at most {@code nanosLeft}.
   * The pause ends well before that limit, so that commands which arrive in time can still join the
   * run.
   */
  static long nanosFor(int callers, long nanosLeft) {
    long nanos = Math.min(callers * CALLER_NANOS, Math.min(CALLERS_NANOS_MAX, nanosLeft / 2));
    return nanos < STEPS_MIN * CALLER_NANOS ? 0 : nanos;
  }

  /** Reads the socket again from the loop's next turn on. Returns whether it was paused. */
  boolean end() {
    if (!isPaused) {
      return false;
    }
    set(false);
    return true;
  }

  private void set(boolean paused) {
    isPaused = paused;
    client.transport().pauseReads(paused);
  }
}
