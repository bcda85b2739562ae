package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RouterWarmUpTest {
  private int asked;

  @Test
  void theScratchClusterAnswersEveryRoundOfTheWorkloadWithoutAnError() throws Exception {
    assertEquals(200, RouterWarmUp.onScratchCluster(() -> ++asked > 200));
  }

  @Test
  void afterAllRoutersHaveDiedTheFirstNewOneIsNeededAtOnce() {
    List<Member> members =
        List.of(
            member(Hello.Role.NODE, 1, 10, Member.State.ALIVE),
            member(Hello.Role.ROUTER, 2, 20, Member.State.DEAD),
            member(Hello.Role.ROUTER, 3, 30, Member.State.SUSPECT),
            member(Hello.Role.ROUTER, 4, 50, Member.State.ALIVE),
            member(Hello.Role.ROUTER, 5, 40, Member.State.ALIVE));
    assertTrue(RouterWarmUp.isOldest(5, members));
    assertFalse(RouterWarmUp.isOldest(4, members));
  }

  private static Member member(Hello.Role role, long id, long startedAt, Member.State state) {
    return new Member(role, id, new Member.About(startedAt, "", "", "", "", ""), 0, state, 0);
  }
}
