package io.pontoon.common.topology;

import io.pontoon.common.command.option.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The first map of a cluster, made from its configuration alone, so that all nodes make the same
 * one.
 */
public final class Bootstrap {
  private Bootstrap() {}

  /** What a node knows of a cluster that it has not heard of yet: older than any map. */
  public static ClusterMap nothing(String cluster) {
    return new ClusterMap(
        0,
        cluster,
        0,
        new ClusterMap.Ring(1, 1, false, new SlotOwners(new int[SlotOwners.SLOTS])),
        List.of(),
        List.of(),
        new SlotOwners(new int[SlotOwners.SLOTS]),
        List.of(),
        0,
        0);
  }

  /**
   * @param groups number of groups that carry keys
   * @param replicas copies of each group, at most the number of nodes
   */
  public static ClusterMap map(
      String cluster, List<NodeInfo> members, int shards, int replicas, int virtualNodes) {
    return map(cluster, members, shards, replicas, virtualNodes, ClusterVersion.CURRENT);
  }

  /** The first map as every build computes it that supports this cluster version. */
  public static ClusterMap map(
      String cluster,
      List<NodeInfo> members,
      int shards,
      int replicas,
      int virtualNodes,
      int version) {
    List<NodeInfo> nodes = members.stream().sorted(Comparator.comparingInt(NodeInfo::id)).toList();
    int copies = Math.min(replicas, nodes.size());
    List<GroupInfo> groups = new ArrayList<>();
    for (int group = GroupInfo.META; group <= shards; group++) {
      groups.add(new GroupInfo(group, spread(nodes, group, copies), 1));
    }
    SlotOwners nobody = new SlotOwners(new int[SlotOwners.SLOTS]);
    ClusterMap.Ring ring =
        ClusterMap.ring(new ClusterMap.Ring(virtualNodes, replicas, true, nobody), groups, version);
    return new ClusterMap(
            1, cluster, 0, ring, nodes, groups, ring.wanted(), List.of(), 1, shards + 1)
        .founded(version);
  }

  /**
   * The same first map with one leader for all data groups, if the leader of group 1 holds them
   * all. Replicas keep their IDs, so founders that disagree about packing still form one cluster.
   */
  public static ClusterMap packed(ClusterMap first) {
    int home = first.group(1).replicas().getFirst().node();
    List<GroupInfo> groups = new ArrayList<>(List.of(first.group(GroupInfo.META)));
    for (GroupInfo group : first.groups().subList(1, first.groups().size())) {
      if (group.replicaOn(home) == null) {
        return first;
      }
      List<GroupInfo.ReplicaInfo> replicas = new ArrayList<>(group.replicas());
      replicas.sort(Comparator.comparing(replica -> replica.node() != home));
      groups.add(group.with(replicas, group.nextReplica()));
    }
    return new ClusterMap(
            first.epoch(),
            first.cluster(),
            0,
            first.ring(),
            first.nodes(),
            groups,
            first.slots(),
            List.of(),
            first.slotsEpoch(),
            first.nextGroup())
        .founded(first.version())
        .founded(first.settings().with(Map.of(ClusterSettings.LEADERS_PACKED, "yes")));
  }

  /** Each group begins one node further, so that leaders and replicas come out even. */
  private static List<GroupInfo.ReplicaInfo> spread(List<NodeInfo> nodes, int group, int copies) {
    List<GroupInfo.ReplicaInfo> replicas = new ArrayList<>();
    for (int i = 0; i < copies; i++) {
      replicas.add(new GroupInfo.ReplicaInfo(i + 1, nodes.get((group + i) % nodes.size()).id()));
    }
    return replicas;
  }
}
