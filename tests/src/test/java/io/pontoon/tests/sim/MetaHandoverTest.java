package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Changes of the map that arrive while the meta group changes its leader. */
final class MetaHandoverTest extends Scenario {
  private static final int HANDOVERS = 8;
  private static final int CHANGES = 30;

  /** The new leader may not have applied the last map yet, and must not build on an older one. */
  @Test
  void noChangeIsDropped() {
    start(1);
    for (SimNode from : world.nodes()) {
      world.nodes().stream().filter(to -> to != from).forEach(to -> lag(from, to, 2 * MILLI));
    }
    for (int round = 0; round < HANDOVERS; round++) {
      List<Supplier<String>> replies = new ArrayList<>();
      for (int i = 0; i < CHANGES; i++) {
        replies.add(ask(router(1 + i % 2), "ACL SETUSER u" + round + "-" + i + " on", null));
        if (i == round + 2) {
          leader(GroupInfo.META).core().lanes().startLeadershipTransfer();
        }
        pass(MILLI);
      }
      await("replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
      replies.forEach(reply -> assertEquals("+OK", reply.get()));
      pass(SECOND);
    }
  }
}
