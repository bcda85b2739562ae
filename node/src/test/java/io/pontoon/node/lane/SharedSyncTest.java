package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SharedSyncTest {
  private final SharedSync sync = new SharedSync();

  private int polls(long now) {
    int polls = 0;
    while (sync.pollsFirst(now)) {
      polls++;
    }
    return polls;
  }

  @Test
  void onlyALeaderBesideActiveFollowersWaits() {
    sync.leaderWrote();
    assertEquals(0, polls(0));
    sync.followerWrote(0);
    assertEquals(0, polls(0));
    sync.leaderWrote();
    assertEquals(SharedSync.POLLS_MAX, polls(1));
    sync.leaderWrote();
    assertEquals(0, polls(SharedSync.EXPECTED_NANOS));
  }

  @Test
  void aFollowerWriteOrTheTimeLimitEndsTheWait() {
    sync.followerWrote(0);
    assertFalse(sync.pollsFirst(0));
    sync.leaderWrote();
    assertTrue(sync.pollsFirst(1));
    sync.followerWrote(2);
    assertFalse(sync.pollsFirst(2));
    sync.leaderWrote();
    assertTrue(sync.pollsFirst(3));
    assertFalse(sync.pollsFirst(3 + SharedSync.WAIT_NANOS));
  }
}
