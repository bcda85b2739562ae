package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.PlacementConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.Scenario;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client is blocked at a group that is merged away while the client's router is cut off. */
@Tag("integration")
final class RemovedGroupTest extends Scenario {
  /** The group that is removed. It has only the list's slot, so that the merge is quick. */
  private static final int GROUP = 3;

  private String list;
  private Supplier<String> popped;

  @BeforeEach
  void blockAndCutOff() {
    start(1, config -> config.with(PlacementConfig.GROUP_LINGERS, 6_000));
    list = key(2);
    world.nemesis().request(new MapChange.AddGroup(GROUP, List.of(1, 2, 3)));
    leader(GROUP);
    world.nemesis().request(new MapChange.Depart(slotOf(list), 2, GROUP));
    await("the move", () -> groupOf(list) == GROUP);
    popped = ask(router(1), "BLPOP " + list + " 0", null);
    pass(SECOND);
    world.nodes().forEach(node -> separate(router(1), node));
  }

  private void mergeAway() {
    world.nemesis().request(new MapChange.Weigh(GROUP, 0));
    world.nemesis().request(new MapChange.Rebalance(true));
  }

  private void push() {
    ask(router(2), "RPUSH " + list + " x", ":1");
    judge();
  }

  private void healAndExpectTheElement() {
    world.network().heal();
    await("the reply", () -> popped.get() != null);
    assertEquals("[$" + list + ", $x]", popped.get());
  }

  @Test
  void theGroupStaysUntilItsReplyIsFetched() {
    push();
    mergeAway();
    pass(20 * SECOND);
    assertEquals(0, world.watch().map().slots().count(GROUP));
    assertNotNull(world.watch().map().group(GROUP));

    healAndExpectTheElement();
    await("the group's removal", () -> world.watch().map().group(GROUP) == null);
  }

  @Test
  void theWaitMovesOnAfterTheGroupIsGone() {
    mergeAway();
    pass(75 * SECOND);
    assertNull(world.watch().map().group(GROUP));
    push();

    healAndExpectTheElement();
  }
}
