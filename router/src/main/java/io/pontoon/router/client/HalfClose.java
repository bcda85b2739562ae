package io.pontoon.router.client;

import io.pontoon.router.request.ClientTransport;
import org.jspecify.annotations.NullMarked;

/**
 * Guesses whether a client whose input has ended still reads its replies. TCP does not distinguish
 * a half-close from a full close. A client that closes only its output, like {@code nc -N}, closes
 * right after sending its commands, while a client that gives up closes after waiting for some
 * time.
 */
@NullMarked
final class HalfClose {

  /** An end of input counts as a half-close only within this time after the last command. */
  private static final long DELAY_MAX_NANOS = 100_000_000;

  private long receivedAt;
  private long progressAt;
  private boolean gaveUp;

  void received(long now) {
    receivedAt = now;
    progressAt = now;
    gaveUp = false;
  }

  void replied(long now) {
    gaveUp = hasGivenUp(now);
    progressAt = now;
  }

  void inputEnded(long now) {
    gaveUp |= now - receivedAt > DELAY_MAX_NANOS;
  }

  /** Whether the client has probably stopped reading. Valid only after its input has ended. */
  boolean hasGivenUp(long now) {
    return gaveUp || now - progressAt >= ClientTransport.HALF_CLOSE_PATIENCE_NANOS;
  }
}
