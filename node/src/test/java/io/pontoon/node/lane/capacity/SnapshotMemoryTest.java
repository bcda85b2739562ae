package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotMemoryTest {
  private final SnapshotMemory memory = new SnapshotMemory(1_000, () -> 600);

  @Test
  void snapshotsInFlightShareTheRoom() {
    assertTrue(memory.reserve(1, 300));
    assertFalse(memory.reserve(2, 300));
    assertFalse(memory.raise(1, 501));
    memory.release(1);
    assertTrue(memory.raise(1, 400), "a transfer that has ended reserves nothing");
    assertTrue(memory.reserve(2, 500));
    assertTrue(memory.reserve(3, -10), "a smaller state always fits");
  }

  @Test
  void concurrentLanesNeverReserveTooMuch() {
    assertEquals(
        500,
        IntStream.range(0, 2_000).parallel().filter(group -> memory.reserve(group, 1)).count());
  }
}
