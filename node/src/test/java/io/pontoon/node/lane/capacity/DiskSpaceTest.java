package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.lane.capacity.DiskSpace.Found;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;
  private static final long SECOND = 1_000_000_000;

  private final DiskSpace room = new DiskSpace(1024 * MIB, 4 * MIB);

  @Test
  void aLargeDiskBoundsNothing() {
    assertFalse(room.measured(new Found(Long.MAX_VALUE, 0, 0, false, 100 * MIB, 4 * MIB), 0, 0));
    assertEquals(1024 * MIB, room.logBound());
    assertTrue(room.takesCommands(64 * MIB, 1L << 50));
    assertTrue(room.takesSnapshot(1L << 40));
  }

  @Test
  void aSmallDiskHasTheLogCutBeforeItIsFull() {
    room.measured(new Found(100 * MIB, 8 * MIB, 40 * MIB, true, 8 * MIB, 4 * MIB), 0, 0);
    assertTrue(room.logBound() < 70 * MIB, "log bound " + room.logBound());
    assertTrue(room.logBound() > 40 * MIB, "log bound " + room.logBound());
    assertTrue(room.takesCommands(MIB, 0));
  }

  @Test
  void whatTheLargestSnapshotNeedsIsNotForCommands() {
    room.measured(new Found(50 * MIB, 0, 60 * MIB, true, 32 * MIB, 4 * MIB), 10 * MIB, 0);
    assertTrue(room.takesCommands(5 * MIB, 10 * MIB));
    assertFalse(room.takesCommands(5 * MIB, 15 * MIB), "measured long ago, and filled since");
    assertTrue(room.takesSnapshot(32 * MIB));
  }

  @Test
  void withoutRoomOnlyConsensusGoesOn() {
    assertTrue(room.measured(new Found(0, 4 * MIB, 60 * MIB, true, 32 * MIB, 4 * MIB), 0, 0));
    assertFalse(room.takesCommands(0, 0));
    assertFalse(room.takesEntries(MIB, 0));
    assertTrue(room.takesEntries(100, 0), "a new leader's first entry");
    assertFalse(room.takesSnapshot(MIB));
    assertFalse(room.isHopeless(), "a snapshot may free the log");
    assertFalse(
        room.measured(new Found(0, 4 * MIB, 60 * MIB, true, 32 * MIB, 4 * MIB), 0, 3 * SECOND));
    assertTrue(room.isHopeless());
    assertTrue(
        room.measured(
            new Found(90 * MIB, 4 * MIB, 8 * MIB, true, 32 * MIB, 4 * MIB), 0, 4 * SECOND));
    assertTrue(room.takesCommands(MIB, 0));
    assertFalse(room.isHopeless());
  }

  @Test
  void aShortDiskLetsUncommittedEntriesLeaveTheOldestSegment() {
    room.measured(new Found(40 * MIB, 0, 600 * MIB, true, 32 * MIB, 4 * MIB), 0, 0);
    assertFalse(room.takesEntries(MIB / 2, 0));
    assertTrue(room.takesRewrite(MIB / 2, 0));

    assertFalse(room.takesRewrite(MIB / 2, 4 * MIB), "the rest is for the snapshot");
  }

  @Test
  void theRoomForASnapshotThatWouldHelpIsKeptFromSmallEntriesToo() {
    room.measured(new Found(33 * MIB, 0, 60 * MIB, true, 32 * MIB, 4 * MIB), 0, 0);
    assertFalse(room.takesEntries(100, 0));
    room.measured(new Found(33 * MIB, 0, 4 * MIB, false, 32 * MIB, 4 * MIB), 0, 0);
    assertTrue(room.takesEntries(100, 0), "there is nothing to cut");
  }

  @Test
  void whatOtherNodesSayOfTheirDisksIsForgottenWhenTheyFallSilent() {
    PeerDiskSpace peers = room.peers();
    peers.told(3, PeerDiskSpace.SHORT, 0);
    assertFalse(peers.allHaveEnough());
    assertEquals(PeerDiskSpace.SHORT, peers.of(3));
    assertEquals(PeerDiskSpace.ENOUGH, peers.of(2));
    peers.expire(2 * SECOND);
    assertFalse(peers.allHaveEnough());
    peers.expire(4 * SECOND);
    assertTrue(peers.allHaveEnough());
  }
}
