package io.pontoon.node.controller;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.List;

/** Whether all members of a cluster know a newer {@link ClusterVersion} than it has. Pure. */
record UpgradeStatus(int version, List<String> behind) {
  /**
   * {@code members}: as gossip knows them. A node that is not heard of may be of an older build,
   * and would not understand the others when it comes back.
   */
  static UpgradeStatus of(ClusterMap map, List<Member> members) {
    List<String> behind = new ArrayList<>();
    for (NodeInfo node : map.nodes()) {
      boolean heard =
          members.stream()
              .anyMatch(
                  member ->
                      member.role() == Hello.Role.NODE
                          && member.id() == node.id()
                          && member.state() == Member.State.ALIVE);
      if (!heard) {
        behind.add("node " + node.id() + " is unreachable");
      }
    }
    for (Member member : members) {
      if (member.state() == Member.State.ALIVE
          && ClusterVersion.of(member.about().version()) < ClusterVersion.CURRENT) {
        behind.add(member + " runs an older version");
      }
    }
    return new UpgradeStatus(map.version(), behind);
  }

  /** As fields. */
  String text() {
    String next =
        version == ClusterVersion.CURRENT
            ? "nothing to do"
            : behind.isEmpty() ? "UPGRADE FINISH" : String.join(", ", behind);
    return "version:" + version + "\r\nknown:" + ClusterVersion.CURRENT + "\r\nnext:" + next;
  }
}
