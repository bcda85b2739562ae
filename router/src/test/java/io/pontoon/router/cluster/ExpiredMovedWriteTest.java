package io.pontoon.router.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.cluster.group.ClientSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiredMovedWriteTest {
  /**
   * The router must not reuse a session that the group has closed, because the group would refuse
   * every transaction part that is sent in it.
   */
  @Test
  void opensANewSessionWhenTheGroupReturnsAnExpiredWrite() {
    MovingWorld world = new MovingWorld(1, ClientSettings.withDeadline(1_000));
    world.add("0.1.100", true, true);
    world.flush();
    world.pass(1_100);
    assertTrue(world.answers.get("0.1.100").startsWith("-INDETERMINATE"), world.answers::toString);

    world.beginMove(0, 2);
    world.settle();
    world.add("1.1.101", true, true);
    world.settle();

    assertEquals(List.of("0.1.100"), world.returned);
    assertEquals(List.of(List.of(), List.of("1.1.101")), world.applied);
  }
}
