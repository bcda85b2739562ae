package io.pontoon.ops.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LatenciesTest {
  @Test
  void percentilesAreExactToOnePercent() {
    Latencies latencies = new Latencies();
    assertEquals(0, latencies.percentile(99));
    for (long micros = 1; micros <= 10_000; micros++) {
      latencies.record(micros * 1000);
    }
    for (int percent : new int[] {1, 50, 95, 99, 100}) {
      assertEquals(percent * 1e5, (double) latencies.percentile(percent), percent * 1e3);
    }
    assertEquals(1000, latencies.min());
    assertEquals(5_000_500, latencies.mean());
    assertEquals(10_000_000, latencies.max());
  }
}
