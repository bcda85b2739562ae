package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.util.ArrayList;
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
    List<Simulation.Outcome> outcomes =
        new ArrayList<>(
            LongStream.range(first, first + worlds)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, settings))
                .toList());
    // Faults leave some worlds almost no time for commands, so two are too few for a mean.
    while (given == null && !haveEnoughCommands(outcomes) && outcomes.size() < worlds + 8) {
      outcomes.add(Simulation.run(first + outcomes.size(), settings));
    }
    for (Simulation.Outcome outcome : outcomes) {
      if (outcome.failed()) {
        String replay = "mvn verify -Dtest=SeveralKeysTest -Dsim.seed=" + outcome.seed();
        fail(outcome.failure() + "\nreplay with: " + replay, outcome.cause());
      }
    }
    long again = Simulation.run(first, settings).hash();
    assertEquals(outcomes.getFirst().hash(), again, first + " differs from itself");
    assertTrue(haveEnoughCommands(outcomes), "the worlds are too hard to show anything");
  }

  private static boolean haveEnoughCommands(List<Simulation.Outcome> outcomes) {
    return outcomes.stream().mapToLong(Simulation.Outcome::commands).sum() > outcomes.size() * 200L;
  }
}
