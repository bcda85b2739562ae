package io.pontoon.router.client;

import io.pontoon.router.request.ClientTransport;
import org.jspecify.annotations.NullMarked;

/**
 * Guesses whether a client whose input has ended still reads its replies. TCP does not tell. One
 * that closes only its output, as {@code nc -N} does, does so right behind its commands; one that
 * gives up closes after it has waited.
 */
@NullMarked
final class HalfClose {

  /** A later end of input than this after the last command is no half-close. */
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

  /** Has a meaning only once the input has ended. */
  boolean hasGivenUp(long now) {
    return gaveUp || now - progressAt >= ClientTransport.HALF_CLOSE_PATIENCE_NANOS;
  }
}
