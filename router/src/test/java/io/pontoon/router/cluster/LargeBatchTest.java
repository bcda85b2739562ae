package io.pontoon.router.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.cluster.group.ClientSettings;
import org.junit.jupiter.api.Test;

/** Commands and replies of megabytes, on one link to a group. */
class LargeBatchTest {
  private final GroupWorld world = new GroupWorld(1, ClientSettings.withDeadline(1000));

  private void start() {
    world.link.onLeaderInfo(1, 1, world.now);
  }

  /** Or a group would keep large replies in memory for a router that has had them for long. */
  @Test
  void aLinkThatFallsIdleSoonConfirmsLargeReplies() {
    start();
    String large = "w".repeat(100_000);
    world.add(large, true, true);
    world.run();
    assertEquals("+" + large, world.answer(large));
    assertTrue(world.keptBytes() > large.length());
    world.settle();
    assertEquals(0, world.keptBytes());
    assertTrue(world.link.idle());
    assertEquals(2, world.sent);
    world.add("small", true, true);
    world.settle();
    assertEquals(3, world.sent, "short replies are not worth an entry in the log");
  }

  /** Each part may be megabytes, and those behind it had to wait for them. */
  @Test
  void readsThatAreAnsweredBitByBitAreNotLateAsLongAsAnswersCome() {
    start();
    world.inPart = true;
    for (int i = 0; i < 40; i++) {
      world.add("r" + i, false, false);
    }
    world.flush();
    int parts = 0;
    while (!world.requests.isEmpty()) {
      world.deliverRequest();
      world.pass(200);
      world.deliverAnswer();
      world.flush();
      parts++;
    }
    assertTrue(parts > 5, parts + " parts within one deadline");
    for (int i = 0; i < 40; i++) {
      assertEquals("+r" + i, world.answer("r" + i));
    }
  }

  /** On a busy machine megabytes take longer to replicate than a leader may be silent. */
  @Test
  void aLargeWriteIsNotSentAgainWhileItMayStillBeOnItsWay() {
    start();
    world.add("w".repeat(10 << 20), true, true);
    world.flush();
    world.pass(900);
    world.flush();
    assertEquals(1, world.sent);
  }
}
