package io.pontoon.tests.sim.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.node.raft.ReadMode;
import io.pontoon.tests.harness.TestSeed;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raft's promises under loss, repetition, disorder, cuts, crashes, slow disks, pauses and drifting
 * clocks; each world from one seed.
 */
@Tag("integration")
final class RaftSimulationTest {
  private static final String REPLAY =
      "replay with: mvn verify -Dtest=RaftSimulationTest -Dsim.seed=";
  private static final int WORLDS = Integer.getInteger("sim.raft.worlds", 500);

  /** What became of one world; {@code failure} is null when all promises held. */
  private record Outcome(long seed, long committed, SimWorld.Counts counts, SimFailure failure) {
    /** In every second world there are reads of all voters, too. */
    static Outcome of(long seed) {
      return of(new SimWorld(seed, Sabotage.NONE, seed % 2 == 0));
    }

    static Outcome of(SimWorld world) {
      SimFailure failure = null;
      try {
        world.run();
      } catch (SimFailure failed) {
        failure = failed;
      }
      return new Outcome(world.seed, world.invariants.lastCommitted(), world.counts, failure);
    }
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
    List<Outcome> outcomes =
        LongStream.range(first, first + WORLDS).parallel().mapToObj(Outcome::of).toList();
    outcomes.forEach(RaftSimulationTest::requireNoFailure);
    assertMany("entries committed", WORLDS * 50, sum(outcomes, Outcome::committed));
    assertMany("configurations", WORLDS * 3, sum(outcomes, world -> world.counts.configs));
    assertMany("undone", WORLDS / 20, sum(outcomes, world -> world.counts.configsUndone));
    assertMany("leaders left", WORLDS / 20, sum(outcomes, world -> world.counts.leadersLeft));
    assertMany("disks wiped", WORLDS / 5, sum(outcomes, world -> world.counts.wipes));
    assertMany(
        "reads of all",
        WORLDS * 5,
        sum(outcomes, world -> world.counts.granted[ReadMode.ALL.ordinal()]));
  }

  private static long sum(List<Outcome> outcomes, ToLongFunction<Outcome> what) {
    return outcomes.stream().mapToLong(what).sum();
  }

  private static void assertMany(String what, long atLeast, long seen) {
    assertTrue(seen > atLeast, "the worlds are too hard to show anything: " + what + " " + seen);
  }

  /** One test when a seed is given, none otherwise. */
  @TestFactory
  Stream<DynamicTest> givenSeedIsReplayed() {
    return Stream.ofNullable(Long.getLong("sim.seed"))
        .map(seed ->
            DynamicTest.dynamicTest(
                "seed " + seed,
                () -> {
                  run(seed, false);
                  run(seed, true);
                  requireNoFailure(Outcome.of(SimWorld.of(seed, SimOptions.Focus.LOST_DISKS)));
                }));
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 14, 159, 2653, 58979})
  void oneSeedIsOneHistory(long seed) {
    assertEquals(
        new SimWorld(seed, Sabotage.NONE).run(),
        new SimWorld(seed, Sabotage.NONE).run(),
        "seed " + seed + " differs from itself");
  }

  @Test
  void disksAreLostWhileVotersChangeInNewWorlds() {
    assumeTrue(System.getProperty("sim.seed") == null, "one seed is being replayed");
    LongStream.range(TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + WORLDS / 2)
        .parallel()
        .mapToObj(seed -> Outcome.of(SimWorld.of(seed, SimOptions.Focus.LOST_DISKS)))
        .toList()
        .forEach(RaftSimulationTest::requireNoFailure);
  }

  private static void run(long seed, boolean readsOfAll) {
    requireNoFailure(Outcome.of(new SimWorld(seed, Sabotage.NONE, readsOfAll)));
  }

  private static void requireNoFailure(Outcome outcome) {
    if (outcome.failure != null) {
      fail(outcome.failure.getMessage() + "\n" + REPLAY + outcome.seed, outcome.failure);
    }
  }
}
