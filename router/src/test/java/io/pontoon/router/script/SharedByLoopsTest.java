package io.pontoon.router.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.request.Clients;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the limits which all loops of a router share grant exactly their capacity, neither
 * more nor less.
 */
class SharedByLoopsTest {
  private static long granted(int requests, IntPredicate request) {
    return IntStream.range(0, requests).parallel().filter(request).count();
  }

  @Test
  void longScripts() {
    for (int round = 0; round < 500; round++) {
      RunningScripts scripts = new RunningScripts(1 << 30);
      assertEquals(16, granted(64, i -> scripts.begin(null, "", false, 0).becomeLong()));
    }
  }

  @Test
  void clients() {
    Clients clients = new Clients(10_000, 1 << 30, List.of(), null, null);
    assertEquals(10_000, granted(40_000, i -> clients.enter()));
    assertEquals(10_000, clients.count());
  }

  @Test
  void heapForLargeCommands() {
    LargeLimits limits = new LargeLimits(1, 16_000L << 14);
    assertEquals(9_000, granted(40_000, i -> limits.take(1 << 14)));
  }
}
