package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IndexingFitnessTest {
  private static final Fitness INDEXING = new Fitness(Fitness.INDEXING, 0, 0);

  @Test
  void leadershipGoesToANodeWhoseIndexesAreReady() {
    assertTrue(INDEXING.isTroubled() && INDEXING.yieldsTo(Fitness.FIT));
    assertFalse(INDEXING.yieldsTo(INDEXING));
    assertFalse(INDEXING.mayTakeOverFrom(Fitness.FIT));
  }

  @Test
  void aLearnersBackfillDoesNotMoveOtherGroups() {
    assertFalse(new Fitness(Fitness.INDEXING_LEARNER, 0, 0).isTroubled());
  }
}
