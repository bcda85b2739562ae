package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.choice.EvictionPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's view of the demands of a follower whose build does not send its limit. */
final class OlderDemandsTest {
  private static final long BEAT_NANOS = 100_000_000;
  private static final int FOLLOWER = 2;
  private static final EvictionDemand OLDER = new EvictionDemand(true, 1, 1_000, 0, 0);

  private final EvictionBoard board = new EvictionBoard();
  private long now;

  /** Whether the leader follows the demand after this many heartbeats under this limit. */
  private boolean isFollowed(EvictionDemand demand, long maxmemory, int heartbeats) {
    EvictionTerms terms = new EvictionTerms(maxmemory, EvictionPolicy.ALLKEYS_LRU, 5);
    for (int i = 0; i < heartbeats; i++) {
      now += BEAT_NANOS;
      board.plan(0, terms, now);
      board.told(FOLLOWER, demand, List.of(), now);
    }
    return terms.ifCurrent(board.demandOf(FOLLOWER)).billionths() > 0;
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2_000})
  void aDemandIsIgnoredForAWhileAfterARaise(long raised) {
    assertTrue(isFollowed(OLDER, 0, 30));
    assertTrue(isFollowed(OLDER, 1_000, 1));

    assertFalse(isFollowed(OLDER, raised, 1));
    assertFalse(isFollowed(OLDER, raised, 15));
    assertTrue(isFollowed(OLDER, raised, 5), "the follower may be at its own memory.max");
  }

  @Test
  void aFollowersPauseDoesNotCountAsTimeToLearnOfTheRaise() {
    assertTrue(isFollowed(OLDER, 1_000, 30));
    now += 600 * BEAT_NANOS;

    assertFalse(isFollowed(OLDER, 2_000, 1));
  }

  @Test
  void aSecondRaiseStartsTheWaitAgain() {
    assertTrue(isFollowed(OLDER, 1_000, 30));
    assertFalse(isFollowed(OLDER, 2_000, 19));

    assertFalse(isFollowed(OLDER, 3_000, 5));
  }

  @Test
  void aDemandWithALimitDoesNotWait() {
    assertTrue(isFollowed(OLDER, 1_000, 30));

    assertTrue(isFollowed(new EvictionDemand(true, 1, 1_000, 0, 2_000), 2_000, 1));
  }
}
