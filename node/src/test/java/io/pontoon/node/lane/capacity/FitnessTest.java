package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FitnessTest {
  private static List<Fitness> all() {
    List<Fitness> all = new ArrayList<>();
    int[] millis = {0, 10, 20, 40, 100, 500};
    for (int troubles = 0; troubles < 16; troubles++) {
      for (int min = 0; min < millis.length; min++) {
        for (int max = min; max < millis.length; max++) {
          all.add(new Fitness(troubles, millis[min], millis[max]));
        }
      }
    }
    return all;
  }

  @Test
  void leadershipThatWasGivenUpIsNotYieldedBack() {
    for (Fitness one : all()) {
      for (Fitness other : all()) {
        if (one.yieldsTo(other)) {
          assertTrue(one.isTroubled());
          assertFalse(other.yieldsTo(one) || one.mayTakeOverFrom(other), () -> one + " " + other);
        }
      }
    }
  }

  @Test
  void equalNodesKeepTheirLeadershipsAndFitOnesGetThemBack() {
    for (Fitness first : all()) {
      assertFalse(first.yieldsTo(first));
      assertTrue(Fitness.FIT.mayTakeOverFrom(first));
    }
  }

  @Test
  void aNodeAtItsMemoryLimitYieldsOnlyToOneWithRoom() {
    Fitness full = new Fitness(Fitness.MEMORY_FULL | Fitness.MEMORY_TIGHT, 0, 0);
    assertTrue(full.yieldsTo(Fitness.FIT));
    assertFalse(full.yieldsTo(new Fitness(Fitness.MEMORY_TIGHT, 0, 0)));
  }

  @Test
  void oneSlowSyncIsNoReason() {
    assertFalse(new Fitness(0, 1, 900).yieldsTo(Fitness.FIT));
    assertTrue(new Fitness(0, 50, 60).yieldsTo(new Fitness(0, 1, 5)));
  }
}
