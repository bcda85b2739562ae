package io.pontoon.tests.harness;

import io.pontoon.ops.client.Reply;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a command whose error a busy machine can cause. The repetitions are few and logged, so
 * that frequent spurious errors fail the test.
 */
@NullMarked
public final class Retry {
  private static final Logger LOG = LoggerFactory.getLogger(Retry.class);
  private static final int ATTEMPTS = 4;

  private Retry() {}

  /** Returns the first reply that is not transient. */
  public static Reply call(String what, Predicate<Reply> isTransient, Supplier<Reply> command) {
    for (int attempt = 1; ; attempt++) {
      Reply reply = command.get();
      if (!isTransient.test(reply)) {
        return reply;
      }
      if (attempt == ATTEMPTS) {
        throw new AssertionError(what + " failed " + ATTEMPTS + " times, last with " + reply);
      }
      LOG.warn("repeating {} after attempt {} of {}: {}", what, attempt, ATTEMPTS, reply);
      // Some errors return immediately, and would use up all attempts during one short stall.
      Await.elapse(Duration.ofSeconds(attempt));
    }
  }
}
