package io.pontoon.router.command;

import io.pontoon.common.command.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * CLUSTER and its subcommands in Redis's formats, see
 * https://redis.io/docs/latest/commands/cluster-nodes/ and its neighbours. A node of Pontoon leads
 * some groups and follows in others, which those formats cannot express: a client that sees one
 * node as master and as replica takes it for one of both, and misses keys when it asks all masters.
 * So each node is shown as a master with the slots of the groups that it leads, and none as a
 * replica. A node with several lanes is shown as several masters, each with its own port. SHARDS
 * without CLUSTER shows the groups and their replicas.
 */
final class ClusterReplies {
  /** One lane of a node: a master. */
  private record Master(NodeInfo node, int lane) {
    int port() {
      return node.clients().ofLane(lane);
    }

    String hex(ClusterMap map) {
      return NodeNames.hex(map, node.id(), lane);
    }
  }

  private final RouterFacts facts;

  ClusterReplies(RouterFacts facts) {
    this.facts = facts;
  }

  void run(String subcommand, Args args, Topology cluster, RespWriter to) {
    switch (subcommand) {
      case "slots" -> ReplyValue.write(to, slots(cluster));
      case "shards" -> ReplyValue.write(to, shards(cluster));
      case "nodes" -> to.verbatim("txt", nodes(cluster));
      case "info" -> to.verbatim("txt", info(cluster));
      case "keyslot" -> to.integer(Slots.of(args.array(), args.offset(1), args.length(1)));
      case "myid", "myshardid" -> to.bulk(self(cluster.map()));
      case "links" -> to.array(0);
      case "saveconfig" -> to.ok();
      case "replicas", "slaves" -> replicas(args.text(1), cluster, to);
      default -> throw new AssertionError(subcommand);
    }
  }

  private String self(ClusterMap map) {
    return facts.node() == 0 ? facts.runId() : NodeNames.hex(map, facts.node(), facts.lane());
  }

  private static void replicas(String id, Topology cluster, RespWriter to) {
    for (Master master : all(cluster.map())) {
      if (master.hex(cluster.map()).equals(id)) {
        to.array(0);
        return;
      }
    }
    to.error("ERR Unknown node " + id);
  }

  private static List<Object> slots(Topology cluster) {
    ClusterMap map = cluster.map();
    List<Object> entries = new ArrayList<>();
    Map<Integer, Master> masters = masters(cluster);
    int first = 0;
    for (int slot = 1; slot <= SlotOwners.SLOTS; slot++) {
      Master before = masters.get(map.slots().of(slot - 1));
      if (slot == SlotOwners.SLOTS || !Objects.equals(masters.get(map.slots().of(slot)), before)) {
        List<Object> entry = new ArrayList<>(List.of(first, slot - 1));
        if (before != null) {
          entry.add(List.of(before.node.host(), before.port(), before.hex(map), Map.of()));
        }
        entries.add(entry);
        first = slot;
      }
    }
    return entries;
  }

  private static List<Master> all(ClusterMap map) {
    List<Master> all = new ArrayList<>();
    for (NodeInfo node : map.nodes()) {
      for (int lane = 0; lane < node.clients().count(); lane++) {
        all.add(new Master(node, lane));
      }
    }
    return all;
  }

  /** The master shown for each group's slots; none when no node has a replica of the group. */
  private static Map<Integer, Master> masters(Topology cluster) {
    Map<Integer, Master> masters = new HashMap<>();
    for (GroupInfo group : cluster.groups()) {
      NodeInfo node = cluster.master(group);
      if (node != null) {
        int lane = ClientPorts.lane(group.id(), node.clients().count());
        masters.put(group.id(), new Master(node, lane));
      }
    }
    return masters;
  }

  private static List<Object> shards(Topology cluster) {
    Map<Integer, Master> masters = masters(cluster);
    List<Object> shards = new ArrayList<>();
    for (Master master : all(cluster.map())) {
      List<Object> ends = new ArrayList<>();
      for (Topology.Range range : cluster.ranges(owner -> master.equals(masters.get(owner)))) {
        ends.add(range.first());
        ends.add(range.last());
      }
      Map<String, Object> entry = ReplyValue.map();
      entry.put("id", master.hex(cluster.map()));
      entry.put("port", master.port());
      entry.put("ip", master.node.host());
      entry.put("endpoint", master.node.host());
      entry.put("role", "master");
      entry.put("replication-offset", 0);
      entry.put(
          "health", cluster.clusterClient().nodes().isUp(master.node.id()) ? "online" : "failed");
      Map<String, Object> shard = ReplyValue.map();
      shard.put("slots", ends);
      shard.put("nodes", List.of(entry));
      shards.add(shard);
    }
    return shards;
  }

  private String nodes(Topology cluster) {
    ClusterMap map = cluster.map();
    Map<Integer, Master> masters = masters(cluster);
    StringBuilder text = new StringBuilder();
    for (Master master : all(map)) {
      NodeInfo node = master.node;
      boolean up = cluster.clusterClient().nodes().isUp(node.id());
      text.append(master.hex(map))
          .append(' ')
          .append(NodeNames.inClusterNodes(node, master.port()))
          .append(
              node.id() == facts.node() && master.lane == facts.lane()
                  ? " myself,master"
                  : " master")
          .append(up ? "" : ",fail?")
          .append(" - 0 ")
          .append(up ? facts.clock().wallMillis() : 0)
          .append(' ')
          .append(map.epoch())
          .append(up ? " connected" : " disconnected");
      appendSlots(text, cluster.ranges(owner -> master.equals(masters.get(owner))));
      text.append('\n');
    }
    return text.toString();
  }

  private static void appendSlots(StringBuilder text, List<Topology.Range> ranges) {
    for (Topology.Range range : ranges) {
      text.append(' ').append(range.first());
      if (range.last() > range.first()) {
        text.append('-').append(range.last());
      }
    }
  }

  private String info(Topology cluster) {
    ClusterMap map = cluster.map();
    int served = 0;
    for (GroupInfo group : cluster.groups()) {
      served += cluster.leader(group.id()) == 0 ? 0 : map.slots().count(group.id());
    }
    long leaders = masters(cluster).values().stream().distinct().count();
    StringBuilder text = new StringBuilder();
    line(text, "cluster_state", served == SlotOwners.SLOTS ? "ok" : "fail");
    line(text, "cluster_slots_assigned", SlotOwners.SLOTS);
    line(text, "cluster_slots_ok", served);
    line(text, "cluster_slots_pfail", SlotOwners.SLOTS - served);
    line(text, "cluster_slots_fail", 0);
    line(text, "cluster_known_nodes", all(map).size());
    line(text, "cluster_size", leaders);
    line(text, "cluster_current_epoch", map.epoch());
    line(text, "cluster_my_epoch", map.epoch());
    line(text, "cluster_stats_messages_sent", 0);
    line(text, "cluster_stats_messages_received", 0);
    line(text, "total_cluster_links_buffer_limit_exceeded", 0);
    line(text, "pontoon_cluster_id", Long.toHexString(map.clusterId()));
    line(text, "pontoon_groups", cluster.groups().size());
    line(text, "pontoon_slots_moving", map.moves().stream().map(SlotMove::slot).distinct().count());
    line(text, "pontoon_rebalancing", map.ring().rebalancing() ? "on" : "off");
    return text.toString();
  }

  private static void line(StringBuilder to, String name, Object value) {
    to.append(name).append(':').append(value).append("\r\n");
  }
}
