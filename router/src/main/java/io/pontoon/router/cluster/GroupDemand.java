package io.pontoon.router.cluster;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.GroupLinks;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Opens one loop's links for the groups that it uses, in a cluster that is not a {@linkplain
 * Neighbors#isMesh mesh}. A group in use has links to all its replicas, so that a new leader is
 * noticed immediately. For any other group the leader is taken from the map.
 */
@NullMarked
final class GroupDemand {
  /**
   * The interval at which the links of a group in use are marked as still needed. It is much
   * shorter than the time after which an unused link expires.
   */
  private static final long PERIOD_NANOS = 1_000_000_000;

  private final NodeLinks nodes;
  private final GroupLinks groups;

  /** The cluster map; null if the cluster is a mesh. */
  private @Nullable ClusterMap map;

  /** The last period in which each group was used, indexed by group. */
  private long[] usedIn = {};

  private long period = 1;
  private long periodAt;

  GroupDemand(NodeLinks nodes, GroupLinks groups, long now) {
    this.nodes = nodes;
    this.groups = groups;
    this.periodAt = now;
  }

  void follow(ClusterMap changed) {
    map = Neighbors.isMesh(changed) ? null : changed;
    period++;
    if (map != null && usedIn.length <= changed.groups().getLast().id()) {
      usedIn = Arrays.copyOf(usedIn, changed.groups().getLast().id() + 1);
    }
  }

  void onTimer(long now) {
    if (now - periodAt >= PERIOD_NANOS) {
      periodAt = now;
      period++;
    }
  }

  /** Records that the loop sends to this group, or waits for something from it. */
  void use(int group) {
    if (map == null || group < 0 || group >= usedIn.length || usedIn[group] == period) {
      return;
    }
    GroupInfo info = map.group(group);
    GroupLink link = groups.find(group);
    if (link != null && link.idle()) {
      link.assumeLeader(leader(group, link.leader()));
    }
    usedIn[group] = period;
    if (info != null) {
      info.replicas().forEach(replica -> nodes.use(replica.node()));
    }
  }

  /**
   * Returns the node that probably leads the group; 0 when none is known. The {@code cached} leader
   * can be trusted only while this loop has a link to one of the group's nodes. Without such a
   * link, the result is the group's first voter that is not down. The map lists the intended leader
   * first, and a wrong guess is redirected to the real leader.
   */
  int leader(int group, int cached) {
    if (map == null
        || group < 0
        || group >= usedIn.length
        || (cached != 0 && usedIn[group] == period)) {
      return cached;
    }
    GroupInfo info = map.group(group);
    if (info == null) {
      return cached;
    }
    int likely = 0;
    for (GroupInfo.ReplicaInfo replica : info.replicas()) {
      if (replica.role() == GroupInfo.Role.JOINING) {
        continue;
      }
      if (nodes.reportsLeaders(replica.node())) {
        return cached;
      }
      likely = likely == 0 && nodes.isUp(replica.node()) ? replica.node() : likely;
    }
    return likely;
  }
}
