package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** What Pontoon promises, in whole clusters under every fault; each world from one seed. */
@Tag("integration")
final class ClusterSimulationTest {
  private static final String REPLAY =
      "replay with: mvn verify -Dtest=ClusterSimulationTest -Dsim.seed=";
  private static final int WORLDS = Integer.getInteger("sim.cluster.worlds", 80);
  private static final Settings SETTINGS = Settings.SHORT;
  private static final Settings LEVELS = SETTINGS.withLevels();
  private static final Settings LEVELS_OF_THREE = Settings.OF_THREE.withLevels();

  /** Worlds whose clients do different things, by the name that replays one of them. */
  private static final Map<String, Settings> CLIENTS =
      Map.of(
          "plain", SETTINGS,
          "expiring", SETTINGS.withExpiring(),
          "levels", LEVELS,
          "levels-of-three", LEVELS_OF_THREE,
          "of-nodes", LEVELS.withClientsOfNodes(),
          "workers", withWorkers(3).withClientsOfNodes(),
          "workers-of-one-group", withWorkers(1));

  private static final List<String> TURNS = CLIENTS.keySet().stream().sorted().toList();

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

  /** Each change of the sources is tried in worlds that nobody has seen. */
  @Test
  void promisesHoldInNewWorlds() {
    promisesHoldFrom(TestSeed.FIRST_WORLD);
  }

  @Tag("long")
  @Test
  void promisesHoldInTheSameWorldsAsEver() {
    promisesHoldFrom(1);
  }

  private static void promisesHoldFrom(long first) {
    assumeTrue(System.getProperty("sim.seed") == null, "one seed is being replayed");
    List<Simulation.Outcome> outcomes =
        LongStream.range(first, first + WORLDS)
            .parallel()
            .mapToObj(seed -> Simulation.run(seed, settingsOf(seed)))
            .toList();
    long commands = 0;

    for (Simulation.Outcome outcome : outcomes) {
      judge(outcome, settingsOf(outcome.seed()));
      commands += outcome.commands();
    }
    assertTrue(commands > WORLDS * 100, "the worlds are too hard to show anything: " + commands);

    oneSeedIsOneHistory(outcomes);
  }

  /** Some of them again, with -Plong each kind of clients: exactly the same, and each another. */
  private static void oneSeedIsOneHistory(List<Simulation.Outcome> outcomes) {
    List<Simulation.Outcome> some = outcomes.subList(0, Math.min(TURNS.size(), WORLDS / 10));
    some.parallelStream()
        .forEach(before -> {
          Simulation.Outcome again = Simulation.run(before.seed(), settingsOf(before.seed()));
          assertEquals(before.hash(), again.hash(), before.seed() + " differs from itself");
        });
    assertEquals(WORLDS, outcomes.stream().map(Simulation.Outcome::hash).distinct().count());
  }

  /** One test when a seed is given, none otherwise. */
  @TestFactory
  Stream<DynamicTest> givenSeedIsReplayed() {
    Settings settings = CLIENTS.get(System.getProperty("sim.clients", "plain"));
    return Stream.ofNullable(Long.getLong("sim.seed"))
        .map(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(seed, settings)));
  }

  /**
   * Disks that are full for a while, one or all at once: no node stops, and afterwards every group
   * takes writes again.
   */
  @ParameterizedTest
  @MethodSource("fixedSeeds")
  void fullDisksStopNobody(long seed) {
    run(seed, Settings.narrow("disk-full,snapshot", 4));
  }

  /** In pipelines over keys that expire, while clocks are set. */
  @ParameterizedTest
  @MethodSource("fixedSeeds")
  void noReadShowsTheWriteBehindIt(long seed) {
    Settings calm =
        new Settings(5, 2, 12, 4, SETTINGS.safetyNanos(), EnumSet.of(FaultKind.CLOCK_JUMP));
    run(seed, calm.withExpiring());
  }

  /** The map learns where they are, though it may need their votes for that. */
  @ParameterizedTest
  @MethodSource("fixedSeeds")
  void nodesThatMoveToOtherAddressesAreFound(long seed) {
    run(seed, Settings.narrow("address,kill", 4));
  }

  /** One in a build, and six with -Plong. */
  static LongStream fixedSeeds() {
    return LongStream.rangeClosed(1, Math.max(1, WORLDS / 13));
  }

  /** Queue workers and few other clients, with this many groups beside the meta group. */
  private static Settings withWorkers(int shards) {
    return new Settings(3, 2, 2, 1 + shards, 6_000_000_000L, FaultKind.borne()).withWorkers(8);
  }

  private static Settings settingsOf(long seed) {
    return CLIENTS.get(TURNS.get(Math.floorMod(seed, TURNS.size())));
  }

  private static void run(long seed, Settings settings) {
    judge(Simulation.run(seed, settings), settings);
  }

  private static void judge(Simulation.Outcome outcome, Settings settings) {
    if (outcome.failed()) {
      String clients =
          CLIENTS.entrySet().stream()
              .filter(entry -> entry.getValue().equals(settings))
              .map(entry -> " -Dsim.clients=" + entry.getKey())
              .findAny()
              .orElse("");
      fail(outcome.failure() + "\n" + REPLAY + outcome.seed() + clients, outcome.cause());
    }
  }
}
