package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static Member member(Hello.Role role, int id, Member.State state) {
    return new Member(role, id, new Member.About(1, "", "", "", "", ""), 1, state, 0);
  }

  @Test
  void aRouterDoesNotWaitForGossipButHeedsItsVerdict() {
    Member self = member(Hello.Role.ROUTER, 9, Member.State.ALIVE);
    Member dead = member(Hello.Role.NODE, 1, Member.State.DEAD);
    Member alive = member(Hello.Role.NODE, 2, Member.State.ALIVE);
    assertTrue(Router.anyNodeMayBeAlive(List.of(self)));
    assertTrue(Router.anyNodeMayBeAlive(List.of(self, dead, alive)));
    assertFalse(Router.anyNodeMayBeAlive(List.of(self, dead)));
  }
}
