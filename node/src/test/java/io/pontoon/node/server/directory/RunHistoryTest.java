package io.pontoon.node.server.directory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RunHistoryTest {
  /**
   * A node that was started twice. Its first process wrote WAL positions 10 to 50, and its second
   * is still running.
   */
  private final RunHistory history = RunHistory.NONE.begin(111, 10).endedAt(50).begin(222, 60);

  private static RunHistory.Mark mark(long run, long runId, long position) {
    return new RunHistory.Mark(1, 7, run, runId, position, 3);
  }

  @Test
  void lateMarksOfItsOwnRunsProveNothing() {
    assertFalse(history.lacks(mark(1, 111, 20)));
    assertFalse(history.lacks(mark(1, 111, 50)));
    assertFalse(history.lacks(mark(2, 222, 9_000)));
  }

  @Test
  void aMarkBeyondTheEndOfARunIsProofHoweverFarTheCopyHasComeSince() {
    assertTrue(history.lacks(mark(1, 111, 51)));
    assertTrue(history.endedAt(900).begin(333, 910).lacks(mark(1, 111, 51)));
  }

  @Test
  void aRunThatTheCopyDoesNotKnowIsProof() {
    assertTrue(history.lacks(mark(2, 999, 60)));
    assertTrue(history.lacks(mark(3, 999, 60)));
    assertTrue(RunHistory.NONE.lacks(mark(1, 111, 10)));
  }

  @Test
  void aRunThatIsTooOldToBeKeptProvesNothing() {
    RunHistory later = history;
    for (int run = 0; run < RunHistory.RUNS_MAX; run++) {
      later = later.endedAt(100 + run).begin(run, 100 + run);
    }
    assertFalse(later.lacks(mark(1, 111, 50)));
  }

  @Test
  void aWalThatEndsBeforeTheLastRunBeganIsOld() {
    assertTrue(history.isAheadOf(59));
    assertFalse(history.isAheadOf(60));
  }
}
