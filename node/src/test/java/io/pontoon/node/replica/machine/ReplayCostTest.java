package io.pontoon.node.replica.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ReplayCostTest {
  private static final long MILLI = 1_000_000;
  private static final ReplayCost.State SMALL = new ReplayCost.State(100_000, 10);
  private static final ReplayCost.State LARGE = new ReplayCost.State(1L << 30, 5_000_000);

  private final ReplayCost cost = new ReplayCost(64 << 20, 0);

  private void apply(int entries, int bytes, long nanos) {
    for (int i = 0; i < entries; i++) {
      cost.applied(bytes, nanos, 0);
    }
  }

  @Test
  void shortEntriesThatTakeLongMakeASnapshotDue() {
    apply(200, 100, MILLI);
    assertFalse(cost.isSlow(SMALL, 7));
    apply(100, 100, MILLI);
    assertTrue(cost.isSlow(SMALL, 7));
    assertFalse(cost.isLong(SMALL));
    cost.reset();
    assertFalse(cost.isSlow(SMALL, 7));
  }

  @Test
  void scriptsThatAFollowerHasSkippedCountAsIfItHadRunThem() {
    for (int i = 0; i < 300; i++) {
      cost.applied(100, 2_000, 200_000);
    }
    assertTrue(cost.isSlow(SMALL, 7));
  }

  @Test
  void scriptsAtTheUsualSpeedMakeASnapshotDueLongBeforeTheirSizeDoes() {
    apply(1_000, 10_000, 700_000);
    assertFalse(cost.isSlow(SMALL, 7));
    apply(1_000, 10_000, 700_000);
    assertTrue(cost.isSlow(SMALL, 7));
    assertFalse(cost.isSlow(LARGE, 7));
    assertFalse(cost.isLong(SMALL));
    assertFalse(cost.needsThreadTime());
  }

  @Test
  void coldDataLetsTheLogGrowLongerButNotToTwiceItsSize() {
    ReplayCost.State cold = new ReplayCost.State(100_000_000, 100_000, 100_000_000);
    apply(150, 1_000_000, MILLI);
    assertTrue(cost.isLong(new ReplayCost.State(100_000_000, 100_000)));
    assertFalse(cost.isLong(cold));
    apply(30, 1_000_000, MILLI);
    assertTrue(cost.isLong(cold));
  }

  @Test
  void aPauseOfTheThreadMakesNoSnapshotDue() {
    apply(1, 100, 5_000 * MILLI);
    assertFalse(cost.isSlow(SMALL, 256));
    assertTrue(cost.needsThreadTime());
    apply(1_000, 1_000, 1_000);
    assertFalse(cost.needsThreadTime());
  }

  @Test
  void smallEntriesOfManyGroupsNeedNeitherSnapshotsNorSystemCalls() {
    apply(100_000, 100, 25_000);
    assertFalse(cost.isSlow(SMALL, 24));
    assertFalse(cost.needsThreadTime());
  }

  @Test
  void manyReplicasShareTheAllowance() {
    apply(60, 100, MILLI);
    assertFalse(cost.isSlow(SMALL, 7));
    assertTrue(cost.isSlow(SMALL, 256));
  }

  @Test
  void aLargeStateWaitsUntilASnapshotIsWorthItsCost() {
    apply(5_000, 100, MILLI);
    assertFalse(cost.isSlow(LARGE, 7));
    apply(20_000, 100, MILLI);
    assertTrue(cost.isSlow(LARGE, 7));
  }

  @Test
  void plainCommandsCountByTheirBytesAndDoNotHideLaterScripts() {
    apply(100_000, 1_000, 15_000);
    assertFalse(cost.isSlow(SMALL, 7));
    assertTrue(cost.isLong(SMALL));
    assertFalse(cost.isLong(LARGE));
    apply(400, 100, MILLI);
    assertTrue(cost.isSlow(SMALL, 7));
  }
}
