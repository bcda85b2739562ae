package io.pontoon.router.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.router.status.CommandStats;
import org.junit.jupiter.api.Test;

final class TrafficHistoryTest {
  @Test
  void keepsOneHourOfRatesAndNoLatencyWhereNothingWasTimed() {
    TrafficHistory history = new TrafficHistory();
    long[] untimed = new long[SingleWriterHistogram.BUCKETS];
    for (long i = 0; i <= 1000; i++) {
      history.add(new CommandStats(100 * i, 5 * i, 0, 0, untimed), i * 5_000_000_000L, i * 5000);
    }
    JsonArray rows = history.toJson();
    assertEquals(720, rows.size());
    assertEquals("[5000000,20.0,1.0,null,null]", rows.get(719).toString());
  }
}
