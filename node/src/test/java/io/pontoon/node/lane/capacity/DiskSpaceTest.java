package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.lane.capacity.DiskSpace.Cold;
import io.pontoon.node.lane.capacity.DiskSpace.Found;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;
  private static final long SECOND = 1_000_000_000;

  private static final long SEGMENT = 4 * MIB;

  private final DiskSpace room = new DiskSpace(1024 * MIB, SEGMENT, 512 * MIB);

  /** A disk with one prepared segment, and a new one open. */
  private static Found found(long free, long log, SnapshotSpace snapshots) {
    return new Found(free, SEGMENT, log, log > SEGMENT, SEGMENT, snapshots, Cold.NONE);
  }

  /** One group whose snapshot has so many bytes already. */
  private static Found found(long free, long log, long data) {
    return found(free, log, SnapshotSpace.of(data, data));
  }

  @Test
  void aLargeDiskBoundsNothing() {
    assertFalse(room.measured(found(Long.MAX_VALUE, 0, 100 * MIB), 0, 0));
    assertEquals(1024 * MIB, room.logBound());
    assertTrue(room.takesCommands(64 * MIB, 1L << 50));
    assertTrue(room.takesSnapshot(1L << 40));
    assertEquals(Long.MAX_VALUE, room.room());
  }

  @Test
  void aSmallDiskHasTheLogCutBeforeItIsFull() {
    room.measured(found(104 * MIB, 40 * MIB, 8 * MIB), 0, 0);
    assertTrue(room.logBound() < 70 * MIB, "log bound " + room.logBound());
    assertTrue(room.logBound() > 40 * MIB, "log bound " + room.logBound());
    assertTrue(room.takesCommands(MIB, 0));
  }

  @Test
  void whatTheLargestSnapshotNeedsIsNotForCommands() {
    room.measured(found(60 * MIB, 60 * MIB, 32 * MIB), 10 * MIB, 0);
    assertTrue(room.takesCommands(5 * MIB, 10 * MIB));
    assertFalse(room.takesCommands(5 * MIB, 15 * MIB), "measured long ago, and filled since");
    assertFalse(room.isTooLarge(5 * MIB));
    assertTrue(room.isTooLarge(20 * MIB));
    assertTrue(room.takesSnapshot(32 * MIB));
  }

  @Test
  void theReserveCoversTheGrowthOfAllGroupsAndTheColdFiles() {
    SnapshotSpace one = SnapshotSpace.of(32 * MIB, 0);
    room.measured(found(80 * MIB, 64 * MIB, one), 0, 0);
    assertFalse(room.isShort());
    room.measured(found(80 * MIB, 64 * MIB, one.plus(one)), 0, 0);
    assertTrue(room.isShort());
    for (Cold cold : List.of(new Cold(40 * MIB, 1024 * MIB), new Cold(0, 0))) {
      room.measured(new Found(80 * MIB, SEGMENT, 64 * MIB, true, SEGMENT, one, cold), 0, 0);
      assertTrue(room.isShort(), cold.toString());
    }
  }

  @Test
  void withoutRoomOnlyDeletionsAndConsensusGoOn() {
    assertTrue(room.measured(found(0, 60 * MIB, 32 * MIB), 0, 0));
    assertFalse(room.takesCommands(0, 0));
    assertTrue(room.takesDeletions(MIB, 0));
    assertFalse(room.takesDeletions(100, SEGMENT - 1_000), "the rest is for votes");
    assertTrue(room.takesDeletions(0, SEGMENT), "a new leader's first entry");
    assertFalse(room.takesSnapshot(MIB));
    assertFalse(room.isHopeless(), "a snapshot may free the log");
    assertFalse(room.measured(found(0, 60 * MIB, 32 * MIB), 0, 3 * SECOND));
    assertTrue(room.isHopeless());
    assertTrue(room.measured(found(90 * MIB, 8 * MIB, 32 * MIB), 0, 4 * SECOND));
    assertTrue(room.takesCommands(MIB, 0));
    assertFalse(room.isHopeless());
  }

  @Test
  void deletionsAreTakenWithAnyFreeSpace() {
    for (long free = 0; free < 100 * MIB; free += MIB / 4) {
      room.measured(found(free, 60 * MIB, 32 * MIB), 0, free);
      assertTrue(room.takesDeletions(MIB, 0), free + " bytes free");
    }
  }

  @Test
  void aDeletionMustFitOneSegment() {
    room.measured(found(2 * MIB, 60 * MIB, 32 * MIB), 0, 0);
    assertTrue(room.takesDeletions(3 * MIB, 0));
    assertFalse(room.takesDeletions(3 * MIB, 2 * MIB), "half of it would be in the open segment");
    assertTrue(room.takesDeletions(MIB, 7 * MIB / 2));
    assertFalse(room.takesDeletions(MIB / 2, SEGMENT + MIB), "the last may have left a gap");
  }

  @Test
  void preparedSegmentsGiveWayToTheReserveForColdFiles() {
    SnapshotSpace one = SnapshotSpace.of(32 * MIB, 32 * MIB);
    Cold cold = new Cold(32 * MIB, 1024 * MIB);
    room.measured(new Found(40 * MIB, 16 * SEGMENT, 0, false, SEGMENT, one, cold), 0, 0);
    assertEquals(room.reserve() + 32 * MIB + SEGMENT, room.leftByLog());
    room.measured(new Found(40 * MIB, 3 * SEGMENT, 0, false, SEGMENT, one, cold), 0, 0);
    assertEquals(40 * MIB + 2 * SEGMENT, room.leftByLog(), "all but the last segment");
  }

  @Test
  void aSnapshotUnderWayKeepsItsSpace() {
    room.measured(found(40 * MIB, 60 * MIB, 32 * MIB), 0, 0);
    DiskSpace.Claim claim = room.claim(32 * MIB);
    assertFalse(room.takesSnapshot(16 * MIB));
    assertFalse(room.takesDeletions(16 * MIB, 0));
    claim.release(false);
    assertTrue(room.takesSnapshot(16 * MIB));
    assertTrue(room.takesDeletions(16 * MIB, 0));
  }

  @Test
  void movesLeaveTheSpaceOfASnapshotThatWouldHelp() {
    room.measured(found(33 * MIB, 60 * MIB, 32 * MIB), 0, 0);
    assertFalse(room.takesMoves(100, SEGMENT));
    room.measured(found(33 * MIB, SEGMENT, 32 * MIB), 0, 0);
    assertTrue(room.takesMoves(100, SEGMENT), "there is nothing to cut");
  }

  @Test
  void movesStopWhenTheyHaveAddedData() {
    room.measured(found(44 * MIB, 60 * MIB, 32 * MIB), 0, 0);
    room.measured(found(44 * MIB, 60 * MIB, 33 * MIB), 0, 3 * SECOND);
    assertTrue(room.takesMoves(100, 0));
    room.measured(found(44 * MIB, 60 * MIB, 36 * MIB), 0, 4 * SECOND);
    assertFalse(room.takesMoves(100, 0));
    assertEquals(PeerDiskSpace.EXHAUSTED, room.state());
    assertTrue(room.takesDeletions(100, 0));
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
