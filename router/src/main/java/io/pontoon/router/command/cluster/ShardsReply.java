package io.pontoon.router.command.cluster;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** SHARDS: status of every group, as a table or, in RESP3, as a map. */
final class ShardsReply {
  private static final int[] WIDTHS = {7, 9, 7, 10, 9, 8, 10, 16, 12, 14};

  private final RouterFacts facts;

  ShardsReply(RouterFacts facts) {
    this.facts = facts;
  }

  /** One row. {@code keys} and {@code bytes} are null if no replica has answered. */
  private record Shard(
      GroupInfo info, int leader, int slots, int arriving, int leaving, Long keys, Long bytes) {}

  void write(ClusterStatus cluster, RespWriter to) {
    List<GroupView> views =
        GroupView.of(cluster).stream().filter(view -> view.info().id() != GroupInfo.META).toList();
    List<Shard> shards = views.stream().map(view -> shard(cluster.map(), view)).toList();
    Long keys = GroupView.sum(views, ReplicaStatus::keys);
    Long bytes = GroupView.sum(views, ReplicaStatus::dataBytes);
    if (to.resp3()) {
      ReplyValue.write(to, fields(cluster, shards, keys, bytes));
    } else {
      ReplyValue.lines(to, table(shards, keys, bytes));
    }
  }

  private static Shard shard(ClusterMap map, GroupView view) {
    int group = view.info().id();
    int arriving = 0;
    int leaving = 0;
    for (SlotMove move : map.moves()) {
      arriving += move.to() == group ? 1 : 0;
      leaving += move.from() == group ? 1 : 0;
    }
    int leader = view.leader() == null ? 0 : view.leader().node();
    return new Shard(
        view.info(),
        leader,
        map.slots().count(group),
        arriving,
        leaving,
        view.figure(ReplicaStatus::keys),
        view.figure(ReplicaStatus::dataBytes));
  }

  private static String state(Shard shard) {
    if (shard.info.isLeaving()) {
      return "LEAVING";
    }
    return shard.leader == 0 ? "NO_LEADER" : "ACTIVE";
  }

  private static List<Integer> nodes(GroupInfo group) {
    return group.replicas().stream()
        .map(GroupInfo.ReplicaInfo::node)
        .filter(node -> node != GroupInfo.ReplicaInfo.NOWHERE)
        .toList();
  }

  private static List<String> table(List<Shard> shards, Long keys, Long bytes) {
    List<List<?>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "GROUP",
            "STATE",
            "SLOTS",
            "ARRIVING",
            "LEAVING",
            "WEIGHT",
            "LEADER",
            "NODES",
            "KEYS",
            "BYTES"));
    int slots = 0;
    int arriving = 0;
    int leaving = 0;
    for (Shard shard : shards) {
      slots += shard.slots;
      arriving += shard.arriving;
      leaving += shard.leaving;
      rows.add(
          List.of(
              shard.info.id(),
              state(shard),
              shard.slots,
              shard.arriving,
              shard.leaving,
              shard.info.weight(),
              shard.leader == 0 ? "none" : NodeNames.node(shard.leader),
              nodes(shard.info).stream().map(String::valueOf).collect(Collectors.joining(",")),
              ReplyValue.cell(shard.keys),
              ReplyValue.cell(shard.bytes)));
    }
    rows.add(
        List.of(
            "TOTAL",
            "",
            slots,
            arriving,
            leaving,
            "",
            "",
            "",
            ReplyValue.cell(keys),
            ReplyValue.cell(bytes)));
    return ReplyValue.table(WIDTHS, rows);
  }

  private Map<String, Object> fields(
      ClusterStatus cluster, List<Shard> shards, Long keys, Long bytes) {
    long held = 0;
    long led = 0;
    Map<String, Long> distribution = new TreeMap<>();
    cluster
        .nodes()
        .forEach(answer ->
            distribution.put(
                NodeNames.node(answer.node().id()),
                answer.status() == null ? null : Long.valueOf(0)));
    List<Object> each = new ArrayList<>();
    for (Shard shard : shards) {
      long known = shard.keys == null ? 0 : shard.keys;
      held += shard.info.replicaOn(facts.node()) != null && facts.node() != 0 ? known : 0;
      led += shard.leader == facts.node() && shard.leader != 0 ? known : 0;
      if (shard.leader != 0) {
        distribution.merge(NodeNames.node(shard.leader), shard.keys, Long::sum);
      }
      Map<String, Object> fields = ReplyValue.map();
      fields.put("group", shard.info.id());
      fields.put("state", state(shard));
      fields.put("slots", shard.slots);
      fields.put("arriving", shard.arriving);
      fields.put("leaving", shard.leaving);
      fields.put("weight", shard.info.weight());
      fields.put("leader", NodeNames.node(shard.leader));
      fields.put("replicas", nodes(shard.info).stream().map(NodeNames::node).toList());
      fields.put("keys", shard.keys);
      fields.put("bytes", shard.bytes);
      each.add(fields);
    }
    Map<String, Object> all = ReplyValue.map();
    all.put("total_keys", keys);
    all.put("total_bytes", bytes);
    all.put("distribution", distribution);
    all.put("local_keys", held);
    all.put("primary_keys", led);
    all.put("shards", each);
    return all;
  }
}
