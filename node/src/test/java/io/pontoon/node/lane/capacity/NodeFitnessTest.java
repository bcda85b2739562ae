package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.WarmUp;
import org.junit.jupiter.api.Test;

/** Tests what a node reports to the others about its fitness to lead. */
final class NodeFitnessTest {
  @Test
  void aColdNodeIsNotColderThanAColdPeer() {
    Clock clock = Clock.system();
    NodeFitness fitness = fitness(clock, new WarmUp(clock, 600_000));
    fitness.told(2, new Fitness(Fitness.COLD, 0, 0));
    fitness.told(3, Fitness.FIT);
    assertFalse(fitness.isColderThan(3));
    fitness.measureWarmth();
    assertFalse(fitness.isColderThan(2));
    assertTrue(fitness.isColderThan(3));
  }

  private static NodeFitness fitness(Clock clock, WarmUp warmUp) {
    MemoryLimit memory = new MemoryLimit(1, 0, EvictionPolicy.NOEVICTION, 5);
    return new NodeFitness(
        new DiskSpace(1 << 30, 1 << 20, 1L << 40), new SyncTimes(clock), memory, () -> 0, warmUp);
  }

  @Test
  void aNodeIsColdUntilEachLaneHasRestoredItsIndexes() {
    Clock clock = Clock.system();
    NodeFitness fitness = fitness(clock, new WarmUp(clock, 0));
    fitness.measureWarmth();
    fitness.restoresIndexes("first lane", true, false);
    fitness.restoresIndexes("second lane", true, false);
    fitness.restoresIndexes("first lane", false, false);
    assertTrue(fitness.own().has(Fitness.COLD));
    fitness.restoresIndexes("second lane", false, false);
    assertFalse(fitness.own().has(Fitness.COLD));
  }
}
