package io.pontoon.router.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GossipHealth;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.NodeHealth;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Nodes, groups and the ring as the console's script reads them. */
@NullMarked
final class TopologyJson {
  private TopologyJson() {}

  static JsonArray nodes(ClusterStatus cluster, List<Member> members) {
    NodeHealth health = new GossipHealth(cluster, members);
    Map<String, String> versions =
        members.stream().collect(Collectors.toMap(Member::name, each -> each.about().version()));
    JsonArray nodes = new JsonArray();
    Map<Integer, NodeProgress> behind = cluster.progress();
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      JsonObject node = new JsonObject();
      node.addProperty("id", answer.node().id());
      node.addProperty("address", HostPort.text(answer.node().host(), answer.node().port()));
      node.addProperty("zone", answer.node().zone());
      node.addProperty(
          "state", health.of(answer.node().id()).state().name().toLowerCase(Locale.ROOT));
      node.addProperty("leaving", !answer.node().isActive());
      NodeProgress progress = behind.get(answer.node().id());
      if (progress != null) {
        node.addProperty("phase", progress.phase().label());
        node.addProperty("progress", progress.percent());
      }
      if (answer.status() != null) {
        addResources(answer.status(), node);
        // Gossip knows the version of a node that is too old to report it.
        String version = versions.get(Member.name(Hello.Role.NODE, answer.node().id()));
        if (!node.has("version") && version != null && !version.isEmpty()) {
          node.addProperty("version", version);
        }
      }
      nodes.add(node);
    }
    return nodes;
  }

  /** A limit of 0 means none. What the node has not reported is left out. */
  private static void addResources(NodeStatus status, JsonObject node) {
    node.addProperty("memoryUsed", status.data().usedBytes());
    node.addProperty("memoryLimit", status.data().maxBytes());
    NodeTiering tiering = status.data().memory().tiering();
    if (tiering.isOn()) {
      node.addProperty("memoryMax", tiering.memoryMax());
      node.addProperty("hotBytes", tiering.hotBytes());
      node.addProperty("coldBytes", tiering.coldBytes());
      node.addProperty("takesColdValues", tiering.fullDisks() == 0);
    }
    NodeVitals vitals = status.vitals();
    if (vitals.isKnown()) {
      node.addProperty("version", vitals.version());
      node.addProperty("syncMillis", vitals.disk().syncs().latestMillis());
    }
    if (vitals.disk().sizeBytes() > 0) {
      node.addProperty("diskFree", vitals.disk().freeBytes());
      node.addProperty("diskSize", vitals.disk().sizeBytes());
    }
  }

  static JsonArray groups(ClusterMap map, List<GroupView> views) {
    JsonArray groups = new JsonArray();
    for (GroupView view : views) {
      JsonArray replicas = new JsonArray();
      long keys = 0;
      long bytes = 0;
      for (GroupView.Member member : view.members()) {
        JsonObject replica = new JsonObject();
        replica.addProperty("node", member.node());
        if (member.status() != null) {
          replica.addProperty("lag", view.lag(member));
          if (view.leader() == null || view.leader().node() == member.node()) {
            keys = Math.max(keys, member.status().keys());
            bytes = Math.max(bytes, member.status().dataBytes());
          }
        }
        replicas.add(replica);
      }
      JsonObject group = new JsonObject();
      group.addProperty("id", view.info().id());
      group.addProperty("leader", view.isServing() ? view.leader().node() : 0);
      group.addProperty("slots", map.slots().count(view.info().id()));
      if (view.members().stream().anyMatch(member -> member.status() != null)) {
        group.addProperty("keys", keys);
        group.addProperty("bytes", bytes);
      }
      group.add("replicas", replicas);
      groups.add(group);
    }
    return groups;
  }

  /** Runs of slots with one owner, each as its first slot and the group. */
  static JsonArray ring(ClusterMap map) {
    JsonArray runs = new JsonArray();
    for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
      if (slot == 0 || map.slots().of(slot) != map.slots().of(slot - 1)) {
        runs.add(row(slot, map.slots().of(slot)));
      }
    }
    return runs;
  }

  /** The slot moves, each as slot, source group and target group. */
  static JsonArray moves(ClusterMap map) {
    JsonArray moves = new JsonArray();
    for (SlotMove move : map.moves()) {
      moves.add(row(move.slot(), move.from(), move.to()));
    }
    return moves;
  }

  private static JsonArray row(int... numbers) {
    JsonArray row = new JsonArray();
    for (int number : numbers) {
      row.add(number);
    }
    return row;
  }
}
