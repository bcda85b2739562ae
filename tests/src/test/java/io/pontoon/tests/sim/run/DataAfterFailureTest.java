package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.work.WorldClients;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failed world's report says whether its data is whole. */
@Tag("integration")
final class DataAfterFailureTest {
  private static final long SECOND = 1_000_000_000;

  private final Plan plan = Plan.draw(1, Settings.narrow("none", 4));

  private static void failRepeatedly(SimWorld world) {
    world.fail("an invariant", "it is broken");
    world.after(SECOND / 10, () -> failRepeatedly(world));
  }

  private static void flush(WorldClients clients) {
    SimClient client = new SimClient(clients.world(), 100, clients.workload(), 0, 0);
    client.rest();
    client.askAt(
        clients.world().routers().getFirst(), List.of(new Exchange("FLUSHALL", _ -> {})), () -> {});
  }

  @Test
  void aFailureThatRepeatsDoesNotPreventTheChecks() {
    Consumer<WorldClients> failing =
        clients -> clients.world().after(2 * SECOND, () -> failRepeatedly(clients.world()));
    assertEquals("an invariant: it is broken", Simulation.run(plan, false, failing).failure());
    assertEquals(
        "the final reads agree with all acknowledged writes",
        Simulation.dataAfterFailure(plan, failing));
  }

  @Test
  void lostKeysAreReported() {
    String data =
        Simulation.dataAfterFailure(
            plan,
            clients -> {
              SimWorld world = clients.world();
              world.after(2 * SECOND, () -> failRepeatedly(world));
              world.after(2 * SECOND + 1, () -> flush(clients));
            });
    assertTrue(data.startsWith("a final check fails: "), data);
  }
}
