package io.pontoon.ops.objectstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.objectstore.StoreException.Kind;
import org.junit.jupiter.api.Test;

final class S3OutagesTest implements Clock {
  private long millis;
  private final S3Outages outages = new S3Outages(_ -> {}, this, pause -> millis += pause);

  @Override
  public long monotonicNanos() {
    return millis * 1_000_000;
  }

  @Override
  public long wallMillis() {
    return millis;
  }

  private Kind failsAs(Kind kind) {
    return assertThrows(
            StoreException.class,
            () ->
                outages.outlast(() -> {
                  throw new StoreException(kind, "fails", null);
                }))
        .kind();
  }

  @Test
  void onlyAStoreThatHasAnsweredIsAwaitedForMinutes() throws StoreException {
    assertEquals(Kind.DENIED, failsAs(Kind.DENIED));
    assertEquals(0, millis);
    assertEquals(Kind.UNAVAILABLE, failsAs(Kind.UNAVAILABLE));
    assertEquals(10_000.0, (double) millis, 4_000.0);

    assertEquals("up", outages.outlast(() -> "up"));
    millis = 0;
    assertEquals(Kind.OUTAGE, failsAs(Kind.UNAVAILABLE));
    assertEquals(180_000.0, (double) millis, 4_000.0);
  }
}
