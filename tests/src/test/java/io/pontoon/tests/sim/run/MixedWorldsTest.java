package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The options that seeds draw, and the world of placement near {@code maxmemory}. */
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

  @Test
  void seedsCombineEveryOption() {
    List<String> drawn =
        LongStream.range(0, 500)
            .mapToObj(seed -> MixedSettings.arguments(MixedSettings.draw(seed, 0)))
            .toList();
    List<String> options =
        List.of(
            "auto-shards",
            "maxmemory",
            "packed-leaders",
            "archive",
            "search",
            "--levels",
            "--clients-of-nodes",
            "scripts",
            "--pipeline-order",
            "--workers 8");

    for (String one : options) {
      for (String other : options) {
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
