package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class LogRoomTest {
  private static final long GIB = 1L << 30;
  private static final LogRoom LARGE_DISK = new LogRoom(30 * GIB, 1_000 * GIB);
  private static final LogRoom SMALL_DISK = new LogRoom(30 * GIB, 30 * GIB);

  @Test
  void theDefaultBoundFollowsTheData() {
    assertEquals(GIB, new LogRoom(1 << 20, 1_000 * GIB).bound(0));
    assertEquals(60 * GIB, LARGE_DISK.bound(0));
  }

  @Test
  void theDefaultBoundLeavesRoomForTheSnapshots() {
    assertEquals(15 * GIB, SMALL_DISK.bound(0));
    assertEquals(GIB, new LogRoom(30 * GIB, -GIB).bound(0));
  }

  @Test
  void anExplicitBoundIsKept() {
    assertEquals(16L << 20, LARGE_DISK.bound(16L << 20));
  }

  @Test
  void aCatchUpMayExceedTheBoundAsFarAsTheDataAndTheDiskAllow() {
    assertEquals(120 * GIB, LARGE_DISK.boundDuringCatchUp(60 * GIB));
    assertEquals(60 * GIB, LARGE_DISK.boundDuringCatchUp(GIB));
    assertEquals(21 * GIB, SMALL_DISK.boundDuringCatchUp(14 * GIB));
  }
}
