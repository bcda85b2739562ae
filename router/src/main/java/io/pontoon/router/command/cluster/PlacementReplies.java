package io.pontoon.router.command.cluster;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * RING, ROUTE, REPLICAS and LEADER: where keys, slots and replicas are, by this loop's map and
 * known leaders. Sends no request.
 */
final class PlacementReplies {
  private static final int SAMPLES = 20;
  private static final int SAMPLES_MAX = 10_000;
  private static final int[] GROUP_WIDTHS = {8, 8, 8, 8};
  private static final int[] POINT_WIDTHS = {18, 8};

  private final RouterFacts facts;

  PlacementReplies(RouterFacts facts) {
    this.facts = facts;
  }

  void ring(Args args, Topology cluster, RespWriter to) {
    int samples = args.count() == 0 ? SAMPLES : NodeNames.number(args.text(0));
    if (samples < 0 || samples > SAMPLES_MAX || args.count() > 1) {
      to.error("ERR RING expects a number of samples from 0 to " + SAMPLES_MAX);
      return;
    }
    ClusterMap map = cluster.map();
    SlotOwners wanted = map.ring().wanted();
    SlotOwners targets = map.ring().targets();
    List<Map<String, Object>> groups = new ArrayList<>();
    for (GroupInfo group : cluster.groups()) {
      Map<String, Object> fields = ReplyValue.map();
      fields.put("group", group.id());
      fields.put("weight", group.weight());
      fields.put("owned", map.slots().count(group.id()));
      fields.put("wanted", targets.count(group.id()));
      groups.add(fields);
    }
    List<Map<String, Object>> points = new ArrayList<>();
    List<Integer> places = places(wanted);
    int shown = Math.min(samples, places.size());
    for (int i = 0; i < shown; i++) {
      int place = places.get((int) ((long) i * places.size() / shown));
      Map<String, Object> fields = ReplyValue.map();
      fields.put("hash", place);
      fields.put("group", wanted.of(place));
      points.add(fields);
    }
    if (to.resp3()) {
      Map<String, Object> all = ReplyValue.map();
      all.put("ring", points);
      all.put("node_count", map.nodes().size());
      all.put("virtual_nodes", places.size());
      all.put("rebalancing", map.ring().rebalancing());
      all.put("groups", groups);
      ReplyValue.write(to, all);
    } else {
      ReplyValue.lines(to, ringLines(map, places.size(), groups, points));
    }
  }

  /** Slots of the virtual nodes: each owns the slots from there to the next. */
  private static List<Integer> places(SlotOwners wanted) {
    List<Integer> places = new ArrayList<>();
    for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
      if (slot == 0 || wanted.of(slot) != wanted.of(slot - 1)) {
        places.add(slot);
      }
    }
    return places;
  }

  private static List<String> ringLines(
      ClusterMap map,
      int virtualNodes,
      List<Map<String, Object>> groups,
      List<Map<String, Object>> points) {
    List<String> lines = new ArrayList<>();
    lines.add("node_count: " + map.nodes().size());
    lines.add("virtual_nodes: " + virtualNodes);
    lines.add("rebalancing: " + (map.ring().rebalancing() ? "on" : "off"));
    lines.add(ReplyValue.row(GROUP_WIDTHS, "GROUP", "WEIGHT", "OWNED", "WANTED"));
    groups.forEach(group -> lines.add(ReplyValue.row(GROUP_WIDTHS, group.values().toArray())));
    if (!points.isEmpty()) {
      lines.add(ReplyValue.row(POINT_WIDTHS, "HASH", "GROUP"));
      points.forEach(point -> lines.add(ReplyValue.row(POINT_WIDTHS, point.values().toArray())));
    }
    return lines;
  }

  void route(Args args, Topology cluster, RespWriter to) {
    int slot = cluster.map().slotOf(args.bytes(0));
    GroupInfo group = cluster.map().group(cluster.map().slots().of(slot));
    NodeInfo leader = cluster.map().node(cluster.leader(group.id()));
    List<String> healthy =
        cluster.holders(group).stream()
            .filter(node -> cluster.clusterClient().nodes().isUp(node.id()))
            .map(node -> NodeNames.node(node.id()))
            .toList();
    Map<String, Object> fields = ReplyValue.map();
    fields.put("key", args.bytes(0));
    fields.put("slot", slot);
    fields.put("group", group.id());
    fields.put("primary_owner", leader == null ? null : NodeNames.node(leader.id()));
    fields.put("address", leader == null ? null : NodeNames.address(leader));
    fields.put("replicas", followers(cluster, group));
    fields.put("healthy_replicas", healthy);
    fields.put("is_local", isHere(group));
    fields.put("is_primary", leader != null && leader.id() == facts.node());
    fields.put("placement", LocalityCommands.placement(cluster.map(), slot));
    String rule = cluster.map().rules().current().ruleOf(args.bytes(0));
    if (rule != null) {
      fields.put("rule", rule);
    }
    ReplyValue.write(to, fields);
  }

  /** Whether this node has a replica of the group; never true at a router process. */
  private boolean isHere(GroupInfo group) {
    return facts.node() != 0 && group.replicaOn(facts.node()) != null;
  }

  /** Nodes with a replica of the group, except its leader. */
  private static List<String> followers(Topology cluster, GroupInfo group) {
    return cluster.holders(group).stream()
        .filter(node -> node.id() != cluster.leader(group.id()))
        .map(node -> NodeNames.node(node.id()))
        .toList();
  }

  void replicas(Args args, Topology cluster, RespWriter to) {
    Map<String, Object> fields = ReplyValue.map();
    if (args.count() > 1) {
      to.error("ERR wrong number of arguments for 'replicas' command");
      return;
    }
    if (args.count() == 0) {
      fields.put("replication_factor", cluster.map().ring().replication());
      fields.put("default_consistency", "STRONG");
      fields.put("pending_requests", cluster.clusterClient().unanswered());
      fields.put("async_queue_size", 0);
    } else {
      int slot = cluster.map().slotOf(args.bytes(0));
      GroupInfo group = cluster.map().group(cluster.map().slots().of(slot));
      fields.put("key", args.bytes(0));
      fields.put("primary", NodeNames.node(cluster.leader(group.id())));
      fields.put("replicas", followers(cluster, group));
      fields.put("is_local_replica", isHere(group));
    }
    ReplyValue.write(to, fields);
  }

  void leader(Args args, Topology cluster, RespWriter to) {
    int group = args.count() == 0 ? GroupInfo.META : NodeNames.number(args.text(0));
    if (args.count() > 1) {
      to.error("ERR wrong number of arguments for 'leader' command");
    } else if (cluster.map().group(group) == null) {
      to.error("ERR no such group '" + args.text(0) + "'");
    } else {
      NodeInfo leader = cluster.map().node(cluster.leader(group));
      if (to.resp3()) {
        Map<String, Object> fields = ReplyValue.map();
        fields.put("leader_id", leader == null ? null : NodeNames.node(leader.id()));
        fields.put("leader_address", leader == null ? null : NodeNames.host(leader, leader.port()));
        fields.put("is_self", leader != null && leader.id() == facts.node());
        ReplyValue.write(to, fields);
      } else if (leader == null) {
        to.simple("No leader elected");
      } else {
        to.simple("Current leader: " + NodeNames.node(leader.id()));
      }
    }
  }
}
