package io.pontoon.router.client;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests commands that arrive one by one, while earlier ones of the connection are in flight. */
class SharedConnectionReadsTest {
  private static final String INCR = "INCR n\r\n";
  private static final int CALLERS = 10;

  private final RouterWorld world = new RouterWorld();
  private final FrontClient client = world.client();

  private void sendBehindRun(int steps) {
    world.answering(false);
    client.send(INCR.repeat(steps));
    for (int i = 0; i < CALLERS; i++) {
      client.send(INCR);
    }
  }

  private static String counts(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(":%d|"::formatted).collect(joining());
  }

  @Test
  void theLastCommandRunsAlthoughNothingFollowsIt() {
    world.answering(false);
    client.send(INCR.repeat(20)).send(INCR);
    world.answering(true);
    world.passMillis(0);
    assertEquals(counts(1, 21), client.replies());
  }

  @Test
  void aClientThatEndsItsInputGetsAllReplies() {
    sendBehindRun(20);
    client.endInput();
    world.answering(true);
    assertEquals(counts(1, 20 + CALLERS), client.replies());
    assertFalse(client.isOpen());
  }
}
