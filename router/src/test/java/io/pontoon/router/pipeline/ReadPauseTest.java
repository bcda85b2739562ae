package io.pontoon.router.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadPauseTest {
  @ParameterizedTest
  @CsvSource({
    "20, 2000, 400",
    "100, 8000, 1000",
    "36, 1000, 500",
    "20, 280, 0",
    "20, -5, 0",
    "7, 2000, 0"
  })
  void aPauseForCallersEndsBeforeTheirDeadline(int callers, long microsLeft, long micros) {
    assertEquals(1000 * micros, ReadPause.nanosFor(callers, 1000 * microsLeft));
  }
}
