package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Messages, keyspace events and invalidations under faults, see {@link MessageWork}. {@code
 * -Dsim.seed} names the first world, {@code -Dsim.worlds} how many, {@code -Dsim.seconds} how long.
 */
@Tag("integration")
final class MessageSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);

  /** One in each build, and three with -Plong. */
  private static final int WORLDS =
      Integer.getInteger(
          "sim.worlds", Math.max(1, Integer.getInteger("sim.cluster.worlds", 80) / 26));

  private static final int SECONDS = Integer.getInteger("sim.seconds", 5);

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

  @ParameterizedTest
  @ValueSource(strings = {"kill,slots,snapshot", "all"})
  void whatIsOwedArrivesOnceAndInOrder(String faults) throws IOException {
    for (long seed = FIRST; seed < FIRST + WORLDS; seed++) {
      Simulation.Outcome outcome = MessageSimulation.run(seed, faults, SECONDS, false);
      if (outcome.failed()) {
        Path trace = Path.of("target", "messages-" + seed + ".trace");
        Files.write(trace, MessageSimulation.run(seed, faults, SECONDS, true).trace());
        throw new AssertionError(
            "seed " + seed + ": " + outcome.failure() + "; see " + trace, outcome.cause());
      }
    }
  }

  @Test
  void aWorldOwesManyDeliveriesAndIsTheSameEachTime() {
    Simulation.Outcome outcome = MessageSimulation.run(1, "slots", 3, false);
    assertTrue(outcome.commands() > 200, "too few to show anything: " + outcome.commands());
    assertEquals(outcome.hash(), MessageSimulation.run(1, "slots", 3, false).hash());
  }
}
