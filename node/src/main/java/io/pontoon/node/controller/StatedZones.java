package io.pontoon.node.controller;

import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.UpgradeStatus;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the nodes whose {@code node.zone} differs from their zone in the map. Founders must compute
 * the same first map, so that map has only the zones of {@code cluster.nodes}. Pure.
 */
@NullMarked
final class StatedZones {
  private StatedZones() {}

  /**
   * The changes that give each live node the zone that it states in gossip. A node that states none
   * keeps its zone. There are none during a rolling upgrade, because replicas would then move while
   * nodes restart.
   */
  static List<MapChange> changes(ClusterMap map, List<Member> members) {
    List<MapChange> changes = new ArrayList<>();
    for (Member member : members) {
      boolean isLiveNode = member.role() == Hello.Role.NODE && member.state() == Member.State.ALIVE;
      NodeInfo node = isLiveNode ? map.node((int) member.id()) : null;
      String zone = member.about().zone();
      if (node != null
          && node.store() != NodeInfo.UNKNOWN
          && !zone.isEmpty()
          && !zone.equals(node.zone())) {
        changes.add(
            new MapChange.Joined(
                node.id(), node.host(), node.port(), node.clients(), zone, node.store()));
      }
    }
    boolean mayChange =
        changes.isEmpty()
            || map.version() >= ClusterVersion.STATED_ZONES
            || UpgradeStatus.of(map, members).behind().isEmpty();
    return mayChange ? changes : List.of();
  }
}
