package io.pontoon.node.recover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.raft.config.GroupConfig;
import org.junit.jupiter.api.Test;

class SurvivingGroupTest {
  @Test
  void nothingIsLostWhileTheLostAreNoMajority() {
    assertTrue(SurvivingGroup.isInEveryQuorum(id -> id != 1, GroupConfig.of(1, 2, 3)));
    assertTrue(SurvivingGroup.isInEveryQuorum(id -> id <= 2, GroupConfig.of(1, 2, 3, 4)));
    assertFalse(SurvivingGroup.isInEveryQuorum(id -> id == 1, GroupConfig.of(1, 2, 3)));
  }

  @Test
  void whoDoesNotVoteProvesNothing() {
    assertFalse(SurvivingGroup.isInEveryQuorum(id -> id >= 3, GroupConfig.of(1, 2, 3)));
    assertFalse(SurvivingGroup.isInEveryQuorum(id -> true, GroupConfig.NONE));
  }
}
