package io.pontoon.router.client;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that commands which arrive one by one, while earlier commands of the connection are in
 * flight, stay in the socket until the router can forward them.
 */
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
  void theSocketIsReadAgainWhenTheRunEnds() {
    sendBehindRun(20);
    assertEquals(CALLERS - 1, client.unread());
    world.answering(true);
    assertEquals(counts(1, 20 + CALLERS), client.replies());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 200})
  void shortRunsAndBulkLoadsDoNotPauseReads(int steps) {
    // Warm up the connection first. It may have many commands in flight only after the router has
    // seen that its replies are short.
    assertEquals(counts(1, 1000), client.send(INCR.repeat(1000)).replies());
    sendBehindRun(steps);
    assertEquals(0, client.unread());
  }

  @Test
  void aStalledRunDoesNotKeepTheSocketUnread() {
    sendBehindRun(20);
    for (int i = 0; i < CALLERS; i++) {
      world.passMillis(10);
      assertEquals("", client.replies());
    }
    assertEquals(0, client.unread());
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
