package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.lane.capacity.ResidentMemory.Pressure;
import io.pontoon.node.lane.capacity.ResidentMemory.Use;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResidentMemoryTest {
  /** The sizes are in MB, and are split evenly between two lanes. */
  @ParameterizedTest
  @CsvSource({
    "1000, 100, 6, 6, 0, NONE",
    "1000, 500, 50, 50, 0, NONE",
    "1000, 100, 50, 50, 0, SPARSE",
    "0, 100, 5000, 5000, 0, SPARSE",
    "1000, 990, 30, 30, 0, URGENT",
    "1000, 200, 900, 900, 0, CRITICAL",
    "1000, 1080, 0, 0, 80, CRITICAL",
    "1000, 500, 0, 0, 400, NONE",
    // Neither a compaction nor the end of a snapshot would free enough memory in these cases, so
    // writers must not wait.
    "1000, 1000, 100, 10, 0, NONE",
    "1000, 1200, 0, 0, 0, NONE"
  })
  void thePressureFollowsWhatCanBeGained(
      long max, long used, long slack, long reclaimable, long held, Pressure expected) {
    ResidentMemory memory = new ResidentMemory(max << 20);
    Use half = new Use(used << 19, slack << 19, reclaimable << 19, held << 19);
    memory.replace(Use.NONE, half);
    memory.replace(Use.NONE, half);
    assertEquals(expected, memory.pressure());
    memory.replace(half, Use.NONE);
    memory.replace(half, Use.NONE);
    assertEquals(Pressure.NONE, memory.pressure());
  }
}
