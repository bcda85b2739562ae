package io.pontoon.router.command.cluster;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The masters that one client is shown when it asks for the Redis Cluster topology. A master is an
 * address at which clients are served: a lane of a node, or the process that answers this client.
 *
 * <p>A router reports itself as the only master, unless all nodes have client ports. A node's
 * client port reports itself in place of each leader that has no client port, and forwards commands
 * to those leaders.
 */
@NullMarked
final class ClusterMasters {
  /**
   * One address that serves clients.
   *
   * @param clusterPort the node's port for peers; 0 for a router
   * @param zone empty if it has none, or if zones are not announced
   */
  record Master(String id, String host, int port, int clusterPort, boolean isUp, String zone) {
    /** The field that Valkey adds to CLUSTER SLOTS and CLUSTER SHARDS. */
    Map<String, Object> zoneField() {
      return zone.isEmpty() ? Map.of() : Map.of(ConfigOption.AVAILABILITY_ZONE, zone);
    }

    /** The address in the format of CLUSTER NODES: {@code ::1:6379@7001}. */
    String address() {
      return host + ":" + port + "@" + clusterPort;
    }
  }

  private final Map<String, Master> byId = new HashMap<>();
  private final List<Master> all = new ArrayList<>();
  private final Map<Integer, Master> byGroup = new HashMap<>();
  private final Master self;

  /** {@code reached} is the address to which the client has connected, as {@code host:port}. */
  ClusterMasters(Topology cluster, RouterFacts facts, String reached) {
    ClusterMap map = cluster.map();
    if (facts.isNodePort() || map.nodes().stream().noneMatch(node -> node.clients().isNone())) {
      map.nodes().forEach(node -> addLanes(cluster, node, zone(node, facts)));
    }
    String id = selfId(map, facts);
    self = byId.getOrDefault(id, at(id, reached, facts.announcedZone().get()));
    if (!byId.containsKey(id) && (facts.isNodePort() || all.isEmpty())) {
      all.add(self);
    }
    for (GroupInfo group : cluster.groups()) {
      NodeInfo node = cluster.master(group);
      if (node != null) {
        int lane = ClientPorts.lane(group.id(), node.clients().count());
        byGroup.put(group.id(), byId.getOrDefault(NodeNames.hex(map, node.id(), lane), self));
      }
    }
  }

  /**
   * The ID under which this process lists itself: the router's run ID, or the ID of the lane at a
   * node's client port.
   */
  static String selfId(ClusterMap map, RouterFacts facts) {
    return facts.isNodePort() ? NodeNames.hex(map, facts.node(), facts.lane()) : facts.runId();
  }

  private static String zone(NodeInfo node, RouterFacts facts) {
    if (!facts.announcesZone()) {
      return "";
    }
    return node.id() == facts.node() ? facts.zone() : node.zone();
  }

  private void addLanes(Topology cluster, NodeInfo node, String zone) {
    boolean isUp = cluster.clusterClient().nodes().isUp(node.id());
    for (int lane = 0; !node.clients().isNone() && lane < node.clients().count(); lane++) {
      String id = NodeNames.hex(cluster.map(), node.id(), lane);
      Master master =
          new Master(id, node.host(), node.clients().ofLane(lane), node.port(), isUp, zone);
      byId.put(id, master);
      all.add(master);
    }
  }

  /** Creates a master from an address. Redis writes IPv6 addresses without brackets here. */
  static Master at(String id, String address, String zone) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(0, colon)).replaceAll("[\\[\\]]", "");
    return new Master(
        id, host, Math.max(0, NodeNames.number(address.substring(colon + 1))), 0, true, zone);
  }

  List<Master> all() {
    return all;
  }

  /**
   * The master that represents this process. A router that directs clients to the nodes does not
   * list this master in {@link #all}.
   */
  Master self() {
    return self;
  }

  /** The group's master; null if no node has a replica of the group. */
  @Nullable Master of(int group) {
    return byGroup.get(group);
  }

  /** How many masters have slots. */
  long serving() {
    return byGroup.values().stream().distinct().count();
  }
}
