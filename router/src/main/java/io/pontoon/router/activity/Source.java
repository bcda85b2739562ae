package io.pontoon.router.activity;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A process that serves clients: a router, or a node with a client port.
 *
 * @param node its ID; 0 for a router
 * @param member its name in gossip
 * @param address where it takes clients
 * @param obstacle why it cannot be asked; empty if it can
 */
@NullMarked
record Source(int node, String member, String address, String obstacle) {
  /** A placeholder for the processes that a newly started router does not know yet. */
  static final Source UNKNOWN = new Source(0, "others", "", "not known to this router yet");

  /**
   * Lists all processes that serve clients. A router that has announced its shutdown is left out,
   * since it has no clients any more.
   */
  static List<Source> all(List<Member> members, @Nullable ClusterMap map) {
    List<Source> all = new ArrayList<>();
    for (Member member : members) {
      if (member.role() == Hello.Role.ROUTER && member.state() != Member.State.LEFT) {
        all.add(new Source(0, member.name(), member.about().clientHostPort(), obstacle(member)));
      }
    }
    Map<String, String> obstacles =
        members.stream().collect(Collectors.toMap(Member::name, Source::obstacle));
    for (NodeInfo node : map == null ? List.<NodeInfo>of() : map.nodes()) {
      if (!node.clients().isNone()) {
        String name = Member.name(Hello.Role.NODE, node.id());
        String address = HostPort.text(node.host(), node.clients().first());
        all.add(new Source(node.id(), name, address, obstacles.getOrDefault(name, "")));
      }
    }
    return all;
  }

  private static String obstacle(Member member) {
    return switch (member.state()) {
      case DEAD -> "dead";
      case LEFT -> "stopped";
      case ALIVE, SUSPECT ->
          ClusterVersion.of(member.about().version()) < ClusterVersion.ACTIVITY
              ? "older release"
              : "";
    };
  }

  /** The name that users see. */
  String name() {
    return node == 0 ? member : "node" + node;
  }
}
