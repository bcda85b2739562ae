package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleMemoryTest {
  private static final long MB = 1 << 20;

  private final List<String> done = new ArrayList<>();
  private final IdleMemory memory = new IdleMemory(this::collect, () -> done.add("trim"));
  private long allocated;
  private long live;

  private long collect() {
    done.add("collect");
    return live;
  }

  private List<String> ticks(int count, long bytesEach) {
    done.clear();
    for (int i = 0; i < count; i++) {
      allocated += bytesEach;
      memory.tick(allocated);
    }
    return done;
  }

  @Test
  void memoryGoesBackOnceWhenWorkHasEbbedAndNeverUnderLoad() {
    assertEquals(List.of(), ticks(100, 2 * MB));
    assertEquals(List.of("collect", "trim"), ticks(1, 0));
    assertEquals(List.of("trim"), ticks(100, 0));
  }

  @Test
  void aLargeHeapWaitsForMoreGarbage() {
    live = 400 * MB;
    ticks(1, live);
    ticks(100, 0);
    assertEquals(List.of(), ticks(199, MB / 2));
    assertEquals(List.of("collect", "trim"), ticks(1, MB / 2));
  }
}
