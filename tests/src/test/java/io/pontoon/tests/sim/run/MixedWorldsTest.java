package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Settings;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the options that are derived from a seed, and the simulation that moves slots and replicas
 * close to {@code maxmemory}.
 */
@Tag("integration")
final class MixedWorldsTest {
  private static final long SECONDS = 1_000_000_000;

  /** No key is evicted, no write is refused, and no client gets an error. */
  @Test
  void placementCostsNeitherDataNorService() {
    long seed = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);
    Settings settings = new Settings(3, 2, 4, 4, 6 * SECONDS, FaultKind.placement());
    Simulation.Outcome outcome = Simulation.run(seed, settings);

    assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
  }

  /**
   * With this seed, a node becomes a voter while it still has the connections that it used to join
   * the cluster. A read at level ALL then goes to that node.
   */
  @Test
  void aNodeThatHasJustJoinedStaysReachable() {
    simulate(4_261_077_284_000L);
  }

  static void simulate(long seed) {
    Simulation.Outcome outcome = Simulation.run(seed, MixedSettings.draw(seed, 6 * SECONDS));
    assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
  }

  /** The first mixed worlds with tiering must suffice, or a long run says little about it. */
  @Test
  void mixedWorldsReadOverflowAndCollectColdValues() {
    Set<RareEvent> missing =
        EnumSet.range(RareEvent.COLD_READ, RareEvent.STRUCTURE_CHECKED_WITH_STUBS);
    for (long seed = 0; !missing.isEmpty(); seed++) {
      assertTrue(seed < 20, "no world has reached " + missing);
      Settings settings = MixedSettings.draw(seed, 6 * SECONDS);
      if (settings.faults().contains(FaultKind.TIERING)) {
        Simulation.Outcome outcome = Simulation.run(seed, settings);
        assertFalse(outcome.failed(), seed + ": " + outcome.failure());
        missing.removeAll(outcome.rareEvents().keySet());
      }
    }
  }

  @Test
  void deletingAllKeysFreesSmallDisks() {
    for (long seed = 1; seed <= 2; seed++) {
      assertNull(Simulation.run(seed, "kill,slots,small-disks", 2), "seed " + seed);
    }
  }

  @Test
  void aThirdOfTheWorldsAreTheDefaultClusterAndASeventhHaveOnlyPlacement() {
    List<Settings> drawn =
        LongStream.range(0, 600).mapToObj(seed -> MixedSettings.draw(seed, SECONDS)).toList();
    assertEquals(200.0, (double) drawn.stream().filter(Settings::isDefaultCluster).count(), 40);
    assertEquals(
        86.0,
        (double) drawn.stream().filter(each -> Plan.draw(1, each).isPlacementOnly()).count(),
        25);
  }

  @Test
  void seedsCombineEveryOption() {
    List<String> drawn =
        LongStream.range(0, 2_000)
            .mapToObj(seed -> MixedSettings.arguments(MixedSettings.draw(seed, 0)))
            .toList();
    List<String> options =
        List.of(
            "auto-shards",
            "upgrade",
            "users",
            "messages",
            "packed-leaders",
            "archive",
            "search",
            "tiering",
            "cold-rot",
            "cold-read-failure",
            "small-disks",
            "--levels",
            "--clients-of-nodes",
            "scripts",
            "--pipeline-order",
            "--workers 8");

    List<String> ofMemory = List.of("maxmemory", "volatile-eviction", "out-of-memory");
    for (String one : options) {
      for (String other : Stream.concat(options.stream(), ofMemory.stream()).toList()) {
        assertTrue(
            drawn.stream().anyMatch(each -> each.contains(one) && each.contains(other)),
            one + " with " + other);
      }
    }
  }

  @Test
  void theFaultsOfAFailedSeedCanBeGivenAgain() {
    for (long seed = 0; seed < 200; seed++) {
      Set<FaultKind> faults = MixedSettings.draw(seed, 0).faults();
      assertEquals(faults, FaultKind.parse(FaultKind.words(faults)));
    }
  }
}
