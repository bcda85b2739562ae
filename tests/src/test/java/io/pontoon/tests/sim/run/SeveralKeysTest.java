package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Transactions, and commands with several keys, under every fault: appended lists judged for strict
 * serializability, a bank, writes in a row, watched counters and items that travel. {@code
 * -Dsim.seed} replays a world, {@code -Dsim.worlds} runs more of them.
 */
@Tag("integration")
final class SeveralKeysTest {
  /** Two in each build, and ten with -Plong. */
  private static final int WORLDS =
      Integer.getInteger(
          "sim.worlds", Math.max(2, Integer.getInteger("sim.cluster.worlds", 80) / 8));

  private static final int PROGRESS_WORLDS = 3;

  private static final Settings SETTINGS = SeveralKeysSimulation.settings();

  private static ch.qos.logback.classic.Level level;

  /** Simulated machines stop and complain all the time. */
  @BeforeAll
  static void quiet() {
    level = root().getLevel();
    root().setLevel(ch.qos.logback.classic.Level.OFF);
  }

  @AfterAll
  static void loud() {
    root().setLevel(level);
  }

  private static ch.qos.logback.classic.Logger root() {
    return (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("ROOT");
  }

  @Test
  void nothingIsDoneByHalves() {
    simulate(SETTINGS, WORLDS);
  }

  @Test
  @Tag("long")
  void scriptsAreAtomicAndIsolated() {
    simulate(SETTINGS.with(Spread.SCRIPTS), (WORLDS + 1) / 2);
  }

  /** In this world the keys of a WATCH part on its way, which once damaged a batch. */
  @Test
  void aWatchWhoseKeysHavePartedIsNoTransaction() {
    Simulation.Outcome outcome = Simulation.run(1, Settings.SHORT.with(Spread.SCRIPTS));
    assertFalse(outcome.failed(), outcome::failure);
  }

  private static void simulate(Settings settings, int count) {
    Long given = Long.getLong("sim.seed");
    long first = given == null ? TestSeed.FIRST_WORLD : given;
    int worlds = given == null ? count : 1;
    List<Simulation.Outcome> outcomes = run(LongStream.range(first, first + worlds), settings);
    long again = Simulation.run(first, settings).hash();
    assertEquals(outcomes.getFirst().hash(), again, first + " differs from itself");
    if (given == null) {
      // Faults leave some worlds almost no time for commands, so drawn seeds would be flaky here.
      double commands =
          run(LongStream.rangeClosed(1, PROGRESS_WORLDS), settings).stream()
              .mapToLong(Simulation.Outcome::commands)
              .average()
              .orElseThrow();
      assertTrue(commands > 200, "the worlds average only " + commands + " commands");
    }
  }

  private static List<Simulation.Outcome> run(LongStream seeds, Settings settings) {
    List<Simulation.Outcome> outcomes =
        seeds.parallel().mapToObj(seed -> Simulation.run(seed, settings)).toList();
    for (Simulation.Outcome outcome : outcomes) {
      if (outcome.failed()) {
        String replay = "mvn verify -Dtest=SeveralKeysTest -Dsim.seed=" + outcome.seed();
        fail(outcome.failure() + "\nreplay with: " + replay, outcome.cause());
      }
    }
    return outcomes;
  }
}
