package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.oracle.CommandCounts.Count;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Every data command gives the replies of one keyspace. {@code -Dsim.seed} names the first world.
 */
@Tag("integration")
final class CommandSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger("ROOT");
  private static final List<Integer> SHARDS = List.of(3, 1, 5, 2);
  private static final List<String> FAULTS = List.of("none", "slots,hand-over", "all");

  private static Level level;

  private final CommandCounts counts = new CommandCounts();

  /** Silences the log, because simulated machines log failures all the time. */
  @BeforeAll
  static void quiet() {
    level = ROOT.getLevel();
    ROOT.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogging() {
    ROOT.setLevel(level);
  }

  @Test
  void commandsOverThreeGroupsHaveASerialOrder() {
    simulate(FIRST, 3, "none", 3);
    assertTrue(counts.get(Count.ROUNDS_CHECKED_WITH_THEIR_FINAL_STATE) > 0);
  }

  @Tag("long")
  @Test
  void everyCommandRunsAndFewRoundsAreSkipped() {
    for (int world = 0; world < 96; world++) {
      simulate(
          FIRST + world, SHARDS.get(world % SHARDS.size()), FAULTS.get(world % FAULTS.size()), 10);
    }
    counts.addAll(sendRouterCommands());
    assertEquals(List.of(), counts.missing());
    assertEquals(List.of(), counts.uncopied());
    assertFalse(counts.hasTooManyUndecided());
    assertTrue(20 * counts.skippedRounds() < counts.get(Count.ROUNDS_CHECKED));
    assertFalse(counts.hasTooManySkipped());
  }

  /**
   * If this fails for a new command, add the command to an episode, or add its command group to
   * {@code CommandCounts.WITHOUT_DATA}.
   */
  @Test
  void episodesSendEveryDataCommandThatRoutersExecute() {
    List<String> missing = sendRouterCommands().missing();
    assertEquals(
        List.of(),
        CommandCounts.ROUTER_ROWS.stream()
            .map(CommandSpec::name)
            .filter(missing::contains)
            .toList());
  }

  /**
   * Runs the episodes in a simulation with a fixed seed, because the seed sets the network latency
   * and so the number of episodes that finish.
   */
  private static CommandCounts sendRouterCommands() {
    return EpisodeSimulation.run(CommandSimulation.plan(1, 3, "none", 4));
  }

  @Tag("long")
  @Test
  void episodesGetTheirRepliesUnderFaults() {
    for (int world = 0; world < 24; world++) {
      assertNull(EpisodeSimulation.run(FIRST + world, "all", 10), "-Dsim.seed=" + FIRST);
    }
  }

  private void simulate(long seed, int shards, String faults, int seconds) {
    Plan plan = CommandSimulation.plan(seed, shards, faults, seconds);
    counts.addAll(
        assertDoesNotThrow(
            () -> CommandSimulation.run(plan, new Trace(false)),
            "world " + seed + "; replay with -Dsim.seed=" + FIRST));
  }
}
