package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupSizesTest {
  private static final long MAXMEMORY = 1_300;
  private static final long SECOND = 1_000_000_000;

  private static ClusterMap map(int nodeOfGroupOne) {
    List<NodeInfo> nodes = List.of(new NodeInfo(1, "a", 7001, ""), new NodeInfo(2, "b", 7001, ""));
    ClusterMap first = Bootstrap.map("c", nodes, 2, 1, 8);
    GroupInfo one = new GroupInfo(1, List.of(new GroupInfo.ReplicaInfo(1, nodeOfGroupOne)), 1);
    return first
        .next(nodes, List.of(first.group(0), one, first.group(2)))
        .configured(first.settings().with(Map.of("maxmemory", Long.toString(MAXMEMORY))));
  }

  private static GroupSizes.Measurement leader(long bytes, long term) {
    return new GroupSizes.Measurement(bytes, term, true);
  }

  private static GroupSizes.Measurement follower(long bytes) {
    return new GroupSizes.Measurement(bytes, 0, true);
  }

  private static GroupSizes.Measurement lagging(long bytes) {
    return new GroupSizes.Measurement(bytes, 0, false);
  }

  private static GroupSizes.Announcement announcement(int group, long bytes, long term) {
    return new GroupSizes.Announcement(
        List.of(new GroupSizes.Size(group, bytes, term)), List.of(), map(2).epoch());
  }

  /**
   * Returns the sizes at node 1, which leads group 2 and has received a slot of 1,000 bytes from
   * group 1.
   */
  private static GroupSizes afterAMove(ClusterMap map) {
    GroupSizes sizes = new GroupSizes(1);
    sizes.follow(map);
    sizes.followSlots(map);
    sizes.measured(2, leader(1_000, 1));
    return sizes;
  }

  private static boolean isOver(GroupSizes sizes) {
    return sizes.excess(MAXMEMORY, false) > 0;
  }

  /**
   * A group leaves the node. Another lane applies the new cluster map before the group's former
   * lane has measured its sizes again. The group's bytes must not be counted twice in between.
   */
  @Test
  void aGroupThatLeavesTheNodeCountsOnce() {
    GroupSizes sizes = new GroupSizes(1);
    sizes.follow(map(1));
    sizes.measured(1, follower(1_000));
    sizes.receive(announcement(1, 1_000, 1));
    sizes.measured(2, leader(100, 1));

    sizes.follow(map(2));
    assertEquals(0, sizes.excess(MAXMEMORY, false));

    sizes.measured(2, leader(400, 1));
    assertTrue(sizes.excess(MAXMEMORY, false) > 0);
  }

  @Test
  void aRestartedFollowerCountsOnceItIsRecent() {
    GroupSizes sizes = afterAMove(map(1));
    sizes.measured(1, lagging(1_000));
    assertFalse(isOver(sizes));

    sizes.measured(1, follower(1_000));
    assertTrue(isOver(sizes));
  }

  @Test
  void growthFromOldEntriesDoesNotCount() {
    GroupSizes sizes = afterAMove(map(1));
    sizes.receive(announcement(1, 10, 1));
    sizes.measured(1, lagging(1_000));
    assertFalse(isOver(sizes));

    sizes.measured(1, follower(1_000));
    assertTrue(isOver(sizes));
  }

  @Test
  void theAnnouncementOfADeposedLeaderIsIgnored() {
    GroupSizes sizes = afterAMove(map(2));
    sizes.receive(announcement(1, 10, 5));
    sizes.receive(announcement(1, 1_000, 4));
    assertFalse(isOver(sizes));

    sizes.tick(60 * SECOND);
    sizes.receive(announcement(1, 1_000, 4));
    assertTrue(isOver(sizes));
  }

  @Test
  void aDeposedLeaderCountsWhatItsSuccessorAnnounces() {
    GroupSizes sizes = afterAMove(map(1));
    sizes.measured(1, leader(1_000, 4));
    sizes.receive(announcement(1, 10, 5));
    sizes.measured(1, leader(1_000, 4));
    assertFalse(isOver(sizes));
  }

  /** Node 1 last heard of group 1 ten seconds ago, when the group had 1,000 bytes. */
  private static GroupSizes withASilentGroup() {
    GroupSizes sizes = afterAMove(map(2));
    sizes.receive(announcement(1, 1_000, 1));
    sizes.tick(10 * SECOND);
    assertTrue(isOver(sizes));
    return sizes;
  }

  @Test
  void aSilentGroupKeepsItsSizeUntilTheMapChanges() {
    GroupSizes sizes = withASilentGroup();
    sizes.followSlots(map(2).moving(List.of()));
    sizes.tick(10 * SECOND + 1);
    assertFalse(isOver(sizes));
  }

  @Test
  void aSilentGroupLosesItsSizeWhenAPeerHasANewerMap() {
    GroupSizes sizes = withASilentGroup();
    sizes.receive(new GroupSizes.Announcement(List.of(), List.of(), map(2).epoch() + 1));
    sizes.tick(10 * SECOND + 1);
    assertFalse(isOver(sizes));
  }
}
