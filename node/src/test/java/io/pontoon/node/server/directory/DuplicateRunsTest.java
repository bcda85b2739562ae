package io.pontoon.node.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.server.directory.DuplicateRuns.Verdict;
import org.junit.jupiter.api.Test;

class DuplicateRunsTest {
  private static final long SECOND = 1_000_000_000;
  private static final int NODE = 3;
  private static final long FIRST = 11;
  private static final long LATER = 22;

  private final DuplicateRuns runs = new DuplicateRuns();

  @Test
  void theLaterOfTwoLiveRunsMustStop() {
    runs.heard(NODE, FIRST, 0);
    assertEquals(Verdict.NEW, runs.heard(NODE, LATER, 1));
    for (int second = 1; second <= 8; second++) {
      assertTrue(runs.isDoubled(NODE, second * SECOND));
      assertEquals(Verdict.ACCEPTED, runs.heard(NODE, FIRST, second * SECOND));
      assertEquals(
          second < 8 ? Verdict.CONTESTED : Verdict.DUPLICATE,
          runs.heard(NODE, LATER, second * SECOND + 1));
    }
  }

  @Test
  void aRestartAfterAPowerFailureTakesOverDespiteDelayedAnnouncements() {
    runs.heard(NODE, FIRST, 0);
    runs.heard(NODE, LATER, SECOND);
    for (int delayed = 0; delayed < 100; delayed++) {
      runs.heard(NODE, FIRST, 2 * SECOND + delayed);
    }
    for (int second = 3; second < 8; second++) {
      assertNotEquals(Verdict.DUPLICATE, runs.heard(NODE, LATER, second * SECOND));
    }
    assertEquals(Verdict.ACCEPTED, runs.heard(NODE, LATER, 8 * SECOND));
    assertFalse(runs.isDoubled(NODE, 8 * SECOND));
  }

  @Test
  void aRestartAfterClosedConnectionsIsAcceptedAtOnce() {
    runs.heard(NODE, FIRST, 0);
    runs.gone(NODE);
    assertEquals(Verdict.ACCEPTED, runs.heard(NODE, LATER, 1));
    assertFalse(runs.isDoubled(NODE, 1));
  }
}
