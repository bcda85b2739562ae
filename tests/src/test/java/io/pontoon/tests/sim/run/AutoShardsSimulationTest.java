package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pontoon.node.controller.Controller;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * The controller splits and merges groups and moves load by itself, under faults and concurrently
 * with transactions, scripts and blocked clients. {@code -Dsim.seed} sets the first world, {@code
 * -Dsim.worlds} how many there are.
 */
@Tag("long")
final class AutoShardsSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", 1);

  @Test
  void whileNodesComeAndGoAndAreKilled() {
    Set<String> decided = simulate("join,leave,kill,auto-shards", 2);
    assertTrue(decided.contains("merge groups"), decided.toString());
    assertFalse(decided.contains("add groups"), "nodes alone are no reason for groups");
  }

  /**
   * The controller splits a group only if its slots are not moving and a lane has spare time. This
   * test injects only kills, because splits are rare in worlds with many groups or with nodes that
   * join and leave.
   */
  @Test
  void whileGroupsGrowAndNodesAreKilled() {
    Set<String> decided = simulate("kill,auto-shards", 3);
    assertTrue(decided.stream().anyMatch(each -> each.startsWith("split")), decided.toString());
  }

  @Test
  void underEveryFault() {
    assertFalse(simulate("all,auto-shards", 4).isEmpty());
  }

  /** Runs the simulations, and returns the first two words of each decision of the controller. */
  private static Set<String> simulate(String faults, int worlds) {
    Logger root = (Logger) LoggerFactory.getLogger("ROOT");
    Logger controller = (Logger) LoggerFactory.getLogger(Controller.class);
    Level level = root.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.setLevel(Level.OFF);
    controller.setLevel(Level.INFO);
    controller.addAppender(log);
    try {
      for (long seed = FIRST; seed < FIRST + Integer.getInteger("sim.worlds", worlds); seed++) {
        Settings settings =
            new Settings(4, 2, 4, seed % 3 == 1 ? 9 : 4, 12_000_000_000L, FaultKind.parse(faults))
                .with(seed % 2 == 0 ? Spread.SCRIPTS : Spread.ALL_GROUPS)
                .withWorkers(3);
        Simulation.Outcome outcome = Simulation.run(seed, settings);
        assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
      }
    } finally {
      controller.detachAppender(log);
      controller.setLevel(null);
      root.setLevel(level);
    }
    Set<String> decided = new TreeSet<>();
    log.list.forEach(line ->
        decided.add(line.getFormattedMessage().replaceFirst("placement: (\\S+ \\S+).*", "$1")));
    return decided;
  }
}
