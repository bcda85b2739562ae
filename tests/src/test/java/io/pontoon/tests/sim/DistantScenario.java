package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.tests.sim.base.LinkShape;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A scenario in which all machines are far apart, and one client stays at the first router. */
abstract class DistantScenario extends Scenario {
  /** The round trip between any two machines. */
  static final long TRIP = 40 * MILLI;

  /** The groups and their leaders. */
  enum Layout {
    ONE_GROUP,
    ONE_LEADER,
    TWO_LEADERS
  }

  SimClient client;

  /** A key of the first group, and another one of the last. */
  String first;

  String last;

  final void start(Layout layout) {
    start(layout, false);
  }

  /** {@code isNear}: whether the routers have no delay to the first group's leader. */
  final void start(Layout layout, boolean isNear) {
    start(layout, isNear, UnaryOperator.identity());
  }

  final void start(Layout layout, boolean isNear, UnaryOperator<NodeConfig> settings) {
    int groups = layout == Layout.ONE_GROUP ? 1 : 2;
    LeaderPlacement leaders =
        layout == Layout.TWO_LEADERS ? LeaderPlacement.SPREAD : LeaderPlacement.AUTO;
    for (long seed = 1; world == null || !isPlain(world.plan()); seed++) {
      if (world != null) {
        world.close();
      }
      start(
          seed,
          groups,
          config ->
              settings
                  .apply(config)
                  .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 1_000)
                  .with(PlacementConfig.LEADERS, leaders));
    }
    pass(isNear ? 10 * SECOND : 0);
    List<SimProcess> near = isNear ? List.of(leader(1), router(1), router(2)) : List.of();
    for (SimProcess from : world.processes()) {
      for (SimProcess to : world.processes()) {
        LinkShape distant = LinkShape.IDEAL.withDelay(TRIP / 2);
        if (!near.contains(from) || !near.contains(to)) {
          world.network().shapes().impair(from, to, distant, 3_600 * SECOND);
        }
      }
    }
    pass(20 * SECOND);
    assertEquals(layout != Layout.TWO_LEADERS, leader(1).equals(leader(groups)));
    client = client();
    first = key(1);
    last = key(groups);
    // The router learns how long rounds take.
    for (int i = 0; i < 130; i++) {
      for (String key : List.of(first, last)) {
        finish(send("DEL " + key));
        finish(send("GET " + key));
      }
    }
  }

  /** Whether a world's own delays are small beside a trip, and one lane can lead all groups. */
  private static boolean isPlain(Plan plan) {
    return plan.latency() + plan.syncNanos() < MILLI / 2 && plan.lanes() == 1;
  }

  final List<Supplier<String>> send(String pipeline) {
    return send(client, router(1), pipeline);
  }

  /** Waits for the last reply, which must be no error, and returns it. */
  final String finish(List<Supplier<String>> replies) {
    long deadline = world.time() + 20 * SECOND;
    while (replies.getLast().get() == null) {
      assertTrue(world.time() < deadline, "no reply");
      pass(MILLI / 4);
    }
    assertFalse(replies.getLast().get().startsWith("-"), replies.getLast());
    return replies.getLast().get();
  }
}
