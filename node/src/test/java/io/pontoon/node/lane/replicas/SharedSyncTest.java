package io.pontoon.node.lane.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Tests when one WAL sync is shared by the entries of several nodes. The simulated lane reads no
 * entries while it syncs.
 */
class SharedSyncTest {
  private static final long SYNC = 500_000;
  private static final long SKEW = 100_000;
  private static final long STEP = 10_000;

  private final SharedSync sync = new SharedSync();
  private long now;
  private long waited;

  private int round(int... nodes) {
    sync.announce();
    return writes(nodes);
  }

  /**
   * Simulates one entry from each of these nodes, arriving {@code SKEW} apart, and returns the
   * number of syncs.
   */
  private int writes(int... nodes) {
    now += 10 * SYNC;
    long start = now;
    int syncs = 0;
    for (int next = 0; next < nodes.length; syncs++) {
      now = Math.max(now, start + next * SKEW);
      do {
        while (next < nodes.length && start + next * SKEW <= now) {
          sync.wrote(nodes[next++], now);
        }
      } while (waits());
      sync.synced(SYNC);
      now += SYNC;
    }
    return syncs;
  }

  private boolean waits() {
    long step = sync.delay(now) > 0 ? STEP : 0;
    now += step;
    waited += step;
    return step > 0;
  }

  @Test
  void aRoundOverSeveralLeadersTakesOneSyncOnceItIsKnown() {
    assertEquals(2, round(1, 2, 3));
    assertEquals(2, round(1, 2, 3));
    assertEquals(1, round(1, 2, 3));
    assertEquals(1, round(3, 1, 2));
    assertEquals(4 * SKEW, waited);
  }

  @Test
  void writesWithoutAReservationNeverWait() {
    round(1, 2, 3);
    round(1, 2, 3);
    for (int i = 0; i < 10; i++) {
      assertEquals(1, writes(1));
      assertEquals(2, writes(1, 2, 3));
    }
    assertEquals(0, waited);
  }

  @Test
  void waitsInVainAreBoundedAndBecomeRare() {
    for (int i = 0; i < 300; i++) {
      round(1, 2);
      round(1, 2);
      round(1);
    }
    assertTrue(waited < 40 * SYNC, "waited " + waited);
  }
}
