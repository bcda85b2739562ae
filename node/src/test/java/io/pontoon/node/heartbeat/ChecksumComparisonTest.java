package io.pontoon.node.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ChecksumComparisonTest {
  private final ChecksumComparison comparison = new ChecksumComparison();

  private static GroupChecksum sum(int group, long index, long low) {
    return new GroupChecksum(group, index, 7, low);
  }

  @Test
  void onlyStatesOfOneIndexAreCompared() {
    comparison.taken(sum(1, 10, 5));
    assertTrue(comparison.differs(sum(1, 10, 6)));
    assertFalse(comparison.differs(sum(1, 10, 5)));
    assertFalse(comparison.differs(sum(1, 11, 6)), "not taken here yet");
    assertFalse(comparison.differs(sum(2, 10, 6)), "of another group");
  }

  @Test
  void aSlowerNodeIsStillComparedWithEarlierOnes() {
    for (int index = 1; index <= 5; index++) {
      comparison.taken(sum(1, index, 5));
    }
    assertTrue(comparison.differs(sum(1, 2, 6)));
    assertFalse(comparison.differs(sum(1, 1, 6)), "forgotten by now");
  }

  @Test
  void eachIsToldOnceAndNotTooManyAtATime() {
    for (int group = 1; group <= ChecksumComparison.TOLD_MAX + 1; group++) {
      comparison.taken(sum(group, 1, 5));
    }
    assertEquals(ChecksumComparison.TOLD_MAX, comparison.next().size());
    assertEquals(List.of(sum(ChecksumComparison.TOLD_MAX + 1, 1, 5)), comparison.next());
    assertEquals(List.of(), comparison.next());
  }

  @Test
  void aNewReplicaIsNotOutvotedForItsPredecessorsChecksum() {
    comparison.hosts(1, 3);
    comparison.taken(sum(1, 10, 5));
    comparison.voted(2, sum(1, 10, 6));
    comparison.voted(3, sum(1, 10, 6));
    comparison.hosts(1, 3);
    assertTrue(comparison.isOutvoted(sum(1, 10, 5), 3));
    comparison.hosts(1, 4);
    comparison.taken(sum(1, 10, 6)); // It has replayed the entry that asked for the checksum.
    assertFalse(comparison.isOutvoted(sum(1, 10, 6), 3));
  }

  @Test
  void onlyAMajorityThatAgreesOutvotesThisNode() {
    comparison.voted(2, sum(1, 10, 6));
    comparison.voted(2, sum(1, 10, 6));
    comparison.taken(sum(1, 10, 5));
    assertFalse(comparison.isOutvoted(sum(1, 10, 5), 3), "one node, heard twice");
    comparison.voted(3, sum(1, 10, 7));
    assertFalse(comparison.isOutvoted(sum(1, 10, 5), 3), "all three differ");
    comparison.voted(4, sum(1, 10, 6));
    assertFalse(comparison.isOutvoted(sum(1, 10, 5), 5), "two of five");
    comparison.voted(5, sum(1, 10, 6));
    assertTrue(comparison.isOutvoted(sum(1, 10, 5), 5));
    assertFalse(comparison.isOutvoted(sum(1, 11, 5), 5), "another index");
  }
}
