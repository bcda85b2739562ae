package io.pontoon.router.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenBucketTest {
  private static final long SECOND = 1_000_000_000;

  private static int drain(TokenBucket bucket, long now) {
    int taken = 0;
    for (; bucket.nanosUntilToken(now) == 0; taken++) {
      bucket.take(1, now);
    }
    return taken;
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -5 * SECOND, Long.MAX_VALUE - SECOND / 2})
  void givesItsBurstAtOnceAndThenItsRateWhereverTheClockBegins(long start) {
    TokenBucket bucket = new TokenBucket(1_000, 100, start);
    assertEquals(100, drain(bucket, start));
    assertEquals(SECOND / 1_000, bucket.nanosUntilToken(start));
    assertEquals(50, drain(bucket, start + SECOND / 20));
    assertEquals(100, drain(bucket, start + 60 * SECOND), "no more is saved up than the burst");
  }

  @Test
  void holdsOneTokenAtLeast() {
    TokenBucket bucket = new TokenBucket(3, 1, 0);
    assertEquals(1, drain(bucket, 0));
    assertEquals(1, drain(bucket, SECOND));
  }

  @Test
  void aDebtIsPaidFirstAndWithinAnHour() {
    TokenBucket bucket = new TokenBucket(1_000, 1_000, 0);
    bucket.take(3_000, 0);
    assertEquals(-2_000, bucket.tokens(0));
    assertEquals(0, drain(bucket, 2 * SECOND));
    assertEquals(1_000, drain(bucket, 3 * SECOND));
    bucket.take(Long.MAX_VALUE, 3 * SECOND);
    assertEquals(1_000, drain(bucket, 3_604 * SECOND));
  }

  @Test
  void threadsLoseNoToken() {
    TokenBucket bucket = new TokenBucket(1_000_000, 1_000, 0);
    IntStream.range(0, 200_000).parallel().forEach(i -> bucket.take(1, 0));
    assertEquals(800_000, bucket.tokens(0));
  }

  @Test
  void aLoopThatHasStalledGetsTheTokensThatAreThere() {
    TokenBucket bucket = new TokenBucket(1_000, 100, 0);
    bucket.take(1, 5 * SECOND);
    assertEquals(99, drain(bucket, SECOND));
  }
}
