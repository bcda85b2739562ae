package io.pontoon.ops.objectstore;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.objectstore.StoreException.Kind;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Repeats the requests that fail because a store is unavailable. Thread-safe. */
@NullMarked
final class S3Outages {
  private static final long PATIENCE_MILLIS = 180_000;

  /** How long to retry a store that has never answered, which probably means a wrong endpoint. */
  private static final long FIRST_CONTACT_MILLIS = 10_000;

  private static final long PAUSE_MILLIS_MIN = 250;
  private static final long PAUSE_MILLIS_MAX = 4_000;

  /** One attempt. */
  interface Request<T> {
    T send() throws StoreException;
  }

  private final Consumer<String> progress;
  private final Clock clock;
  private final LongConsumer sleep;
  private volatile boolean hasAnswered;

  S3Outages(Consumer<String> progress) {
    this(
        progress,
        Clock.system(),
        millis -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis)));
  }

  S3Outages(Consumer<String> progress, Clock clock, LongConsumer sleep) {
    this.progress = progress;
    this.clock = clock;
    this.sleep = sleep;
  }

  <T> T outlast(Request<T> request) throws StoreException {
    long began = clock.monotonicNanos();
    for (long pause = PAUSE_MILLIS_MIN; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
      try {
        T result = request.send();
        hasAnswered = true;
        return result;
      } catch (StoreException failed) {
        if (failed.getCause() instanceof AwsServiceException) {
          hasAnswered = true;
        }
        long waited = (clock.monotonicNanos() - began) / 1_000_000;
        if (failed.kind() != Kind.UNAVAILABLE
            || Thread.currentThread().isInterrupted()
            || (!hasAnswered && waited >= FIRST_CONTACT_MILLIS)) {
          throw failed;
        } else if (waited >= PATIENCE_MILLIS) {
          throw new StoreException(
              Kind.OUTAGE,
              "%s. It has not returned in %d s; this is no sign of damage, so try again later"
                  .formatted(failed.getMessage(), waited / 1_000),
              failed);
        }
        progress.accept(
            "retrying for %d s so far: %s".formatted(waited / 1_000, failed.getMessage()));
        sleep.accept(pause);
      }
    }
  }
}
