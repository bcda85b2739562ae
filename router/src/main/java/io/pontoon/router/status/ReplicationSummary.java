package io.pontoon.router.status;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The state of replication over all groups, from the nodes' totals or from their replicas.
 *
 * @param lags the lag of each node that has a follower
 * @param lagMax the highest lag among the replicas that reply
 */
@NullMarked
public record ReplicationSummary(
    long groups,
    long withoutLeader,
    long notFullyAnswered,
    Map<Integer, GroupTotals.Lag> lags,
    long lagMax,
    Map<GroupView.Verdict, Long> checksums) {

  public static ReplicationSummary of(ClusterStatus cluster) {
    return cluster.hasTotals() ? ofTotals(cluster) : ofGroups(GroupView.of(cluster));
  }

  private static ReplicationSummary ofGroups(List<GroupView> groups) {
    Map<Integer, GroupTotals.Lag> lags = new TreeMap<>();
    Map<GroupView.Verdict, Long> checksums = new EnumMap<>(GroupView.Verdict.class);
    long lagMax = 0;
    for (GroupView group : groups) {
      checksums.merge(group.agreement().verdict(), 1L, Long::sum);
      for (GroupView.Member member : group.members()) {
        if (!member.equals(group.leader())) {
          int node = member.node();
          lags.merge(
              node,
              new GroupTotals.Lag(node, group.lag(member), getsSnapshot(group, node)),
              GroupTotals.Lag::and);
          lagMax = Math.max(lagMax, member.status() == null ? 0 : group.lag(member));
        }
      }
    }
    return new ReplicationSummary(
        groups.size(),
        groups.stream().filter(group -> group.leader() == null).count(),
        groups.stream().filter(group -> group.answered() < group.members().size()).count(),
        lags,
        lagMax,
        checksums);
  }

  private static boolean getsSnapshot(GroupView group, int node) {
    return group.leader() != null
        && group.leader().status().followers().stream()
            .anyMatch(follower ->
                follower.node() == node && follower.state().equalsIgnoreCase("snapshot"));
  }

  private static ReplicationSummary ofTotals(ClusterStatus cluster) {
    Map<Integer, GroupTotals.Lag> lags = new TreeMap<>();
    Set<Integer> silent = new HashSet<>();
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      NodeStatus status = answer.status();
      if (status == null) {
        silent.add(answer.node().id());
      } else if (status.totals().replicas() > status.totals().led()) {
        lags.put(status.node(), new GroupTotals.Lag(status.node(), 0, false));
      }
    }
    List<GroupTotals> nodes = cluster.totals();
    nodes.forEach(
        node -> node.lags().forEach(lag -> lags.merge(lag.node(), lag, GroupTotals.Lag::and)));
    List<GroupInfo> groups = cluster.map().groups();
    long equal = nodes.stream().mapToLong(GroupTotals::checksumsEqual).sum();
    long differ = nodes.stream().mapToLong(GroupTotals::checksumsDiffer).sum();
    return new ReplicationSummary(
        groups.size(),
        Math.max(0, groups.size() - nodes.stream().mapToLong(GroupTotals::led).sum()),
        groups.stream()
            .filter(
                group -> group.replicas().stream().anyMatch(each -> silent.contains(each.node())))
            .count(),
        lags,
        nodes.stream().mapToLong(GroupTotals::lagMax).max().orElse(0),
        Map.of(
            GroupView.Verdict.EQUAL, equal,
            GroupView.Verdict.DIFFER, differ,
            GroupView.Verdict.UNKNOWN, Math.max(0, groups.size() - equal - differ)));
  }
}
