package io.pontoon.common.topology;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A group that would lose its majority with one zone, although the nodes allow a safe placement.
 */
@NullMarked
public record ZoneRisk(int group, String zone) {
  /** All such groups. Nodes without a zone count as one zone, as they do in placement. */
  public static List<ZoneRisk> of(ClusterMap map) {
    Map<String, Long> nodes =
        map.nodes().stream()
            .filter(NodeInfo::isActive)
            .collect(Collectors.groupingBy(NodeInfo::zone, Collectors.counting()));
    if (nodes.size() < 3) {
      return List.of(); // One of two zones always has half of the voters.
    }
    return map.groups().stream().flatMap(group -> of(map, group, nodes).stream()).toList();
  }

  private static List<ZoneRisk> of(ClusterMap map, GroupInfo group, Map<String, Long> nodes) {
    Map<String, Integer> votersByZone = new TreeMap<>();
    int voters = 0;
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      NodeInfo node = map.node(replica.node());
      if (replica.role() != GroupInfo.Role.JOINING) {
        voters++;
        if (node != null) {
          votersByZone.merge(node.zone(), 1, Integer::sum);
        }
      }
    }
    int spare = (voters - 1) / 2;
    boolean isAvoidable =
        nodes.values().stream().mapToLong(count -> Math.min(count, spare)).sum() >= voters;
    return votersByZone.entrySet().stream()
        .filter(zone -> isAvoidable && zone.getValue() > spare)
        .limit(1)
        .map(zone -> new ZoneRisk(group.id(), zone.getKey()))
        .toList();
  }
}
