package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StartProgressTest {
  private final StartProgress progress = new StartProgress(2);

  @Test
  void theWorkOfAllStartupWorkersAddsUp() {
    progress.checked(2, 4);
    assertEquals("loading: 5% done, 2 of 4 WAL segments checked", progress.describe());
    progress.expect(8 << 20);
    progress.loaded(3 << 20);
    IntStream.range(0, 1_024).parallel().forEach(_ -> progress.replayed(1_024));
    assertEquals(
        "loading: 55% done, 4 of 8 MiB read, 1024 log entries replayed", progress.describe());
    progress.loaded(9 << 20);
    assertEquals("loading:99%", progress.current().orElseThrow().text());
    progress.finish();
    assertTrue(progress.current().isEmpty());
  }
}
