package io.pontoon.node.controller;

import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.membership.UpgradeStatus;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.GroupInfo.Role;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.meta.NodeChanges;
import io.pontoon.node.placement.Liveness;
import io.pontoon.node.placement.Load;
import io.pontoon.node.placement.NewGroups;
import io.pontoon.node.placement.PlacementOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * What users may ask of the cluster, in words, and what would do harm and is refused with the
 * reason. Pure.
 */
final class AdminRequests {
  /** More replicas on one node than this would leave none of them time. */
  private static final int REPLICAS_A_NODE_MAX = 1_000;

  private static final String UNKNOWN = "unknown request";

  private final ClusterMap map;
  private final Liveness liveness;
  private final Load load;
  private final IntUnaryOperator leader;
  private final UpgradeStatus upgrade;
  private final PinControl pins;

  /** {@code leader}: the node that leads a group now; 0 if it is not known. */
  AdminRequests(
      ClusterMap map,
      Liveness liveness,
      Load load,
      IntUnaryOperator leader,
      UpgradeStatus upgrade,
      PinControl pins) {
    this.leader = leader;
    this.map = map;
    this.liveness = liveness;
    this.load = load;
    this.upgrade = upgrade;
    this.pins = pins;
  }

  /** {@code words}: the fixed ones in capitals, numbers as digits. */
  AdminOutcome judge(List<String> words) {
    try {
      return switch (words.getFirst() + (words.size() > 1 ? " " + words.get(1) : "")) {
        case "NODE DECOMMISSION" -> decommission(number(words, 2));
        case "NODE RECOMMISSION" -> intend(number(words, 2), NodeInfo.State.ACTIVE);
        case "NODE REMOVE" -> remove(number(words, 2));
        case "SHARDS ADD" -> add(number(words, 2));
        case "SHARDS REMOVE" -> weigh(number(words, 2), 0);
        case "SHARDS WEIGHT" -> weigh(number(words, 2), number(words, 3));
        case "REBALANCE START" -> rebalance(true);
        case "REBALANCE PAUSE" -> rebalance(false);
        case "LOCALITY PIN" -> pins.pin(map, words.subList(2, words.size()));
        case "LOCALITY UNPIN" -> pins.unpin(map, words.get(2));
        case "UPGRADE FINISH" -> finishUpgrade();
        case "LOCALITY ADD" -> changeRules(words, map.rules().current().with(words.get(2)));
        case "LOCALITY REMOVE" -> changeRules(words, map.rules().current().without(words.get(2)));
        case "ARCHIVE SET" -> archive(Long.parseLong(words.get(2)), words.get(3), words.get(4));
        case "CONFIG SET" ->
            configure(Long.parseLong(words.get(2)), words.subList(3, words.size()));
        default ->
            words.getFirst().equals("FAILOVER") && words.size() > 1
                ? failover(number(words, 1), words.size() > 3 ? number(words, 3) : 0)
                : AdminOutcome.refused(UNKNOWN);
      };
    } catch (IllegalArgumentException | IndexOutOfBoundsException unclear) {
      return AdminOutcome.refused(UNKNOWN);
    }
  }

  private static int number(List<String> words, int at) {
    return Integer.parseInt(words.get(at));
  }

  private static AdminOutcome noNode(int node) {
    return AdminOutcome.refused("no such node '" + node + "'");
  }

  private static AdminOutcome noGroup(int group) {
    return AdminOutcome.refused("no such group '" + group + "'");
  }

  /** As many nodes must stay as the largest group has replicas: it would get smaller otherwise. */
  private AdminOutcome decommission(int id) {
    NodeInfo node = map.node(id);
    if (node == null) {
      return noNode(id);
    }
    long left = NodeChanges.activeWithout(map, node);
    long needed = NodeChanges.copies(map);
    if (node.isActive() && left < needed) {
      return AdminOutcome.refused(
          "node "
              + id
              + " cannot leave: "
              + left
              + " nodes would be left for groups of "
              + needed
              + " replicas; add a node first");
    }
    return intend(id, NodeInfo.State.LEAVING);
  }

  private AdminOutcome intend(int id, NodeInfo.State state) {
    return map.node(id) == null
        ? noNode(id)
        : AdminOutcome.of(
            new MapChange.Intended(id, state),
            shown -> shown.node(id) != null && shown.node(id).state() == state);
  }

  private AdminOutcome remove(int id) {
    if (map.node(id) == null) {
      return noNode(id);
    }
    long held = map.groups().stream().filter(group -> group.replicaOn(id) != null).count();
    if (held > 0) {
      return AdminOutcome.refused(
          "node "
              + id
              + " holds replicas of "
              + held
              + " groups: NODE DECOMMISSION "
              + id
              + " moves them first");
    }
    if (map.nodes().size() == 1) {
      return AdminOutcome.refused("node " + id + " is the last one");
    }
    return AdminOutcome.of(new MapChange.Removed(id), shown -> shown.node(id) == null);
  }

  private AdminOutcome add(int count) {
    List<NodeInfo> live = new ArrayList<>();
    for (NodeInfo node : map.nodes()) {
      if (node.isActive() && liveness.deadMillis(node.id()) == 0) {
        live.add(node);
      }
    }
    int copies = Math.min(map.ring().replication(), live.size());
    long replicas = ((long) map.groups().size() + count) * copies;
    if (count < 1) {
      return AdminOutcome.refused("add at least one group");
    }
    if (count > GroupInfo.ID_MAX - map.nextGroup() + 1) {
      return AdminOutcome.refused("the highest group ID is " + GroupInfo.ID_MAX);
    }
    int last = map.nextGroup() + count - 1;
    if (live.isEmpty() || replicas > (long) REPLICAS_A_NODE_MAX * live.size()) {
      return AdminOutcome.refused(
          count
              + " groups more would be "
              + replicas
              + " replicas on "
              + live.size()
              + " nodes; a node takes "
              + REPLICAS_A_NODE_MAX);
    }
    NewGroups groups = new NewGroups(map, liveness, load, count);
    List<MapChange> changes = new ArrayList<>();
    for (int group = map.nextGroup(); group <= last; group++) {
      List<Integer> nodes = groups.next(copies);
      if (nodes.isEmpty()) {
        return AdminOutcome.refused("no room for " + count + " more groups: " + groups.refusal());
      }
      changes.add(new MapChange.AddGroup(group, nodes));
    }
    if (PlacementOptions.hasAutoShards(map) && map.version() >= ClusterVersion.GROUPS_ON_DEMAND) {
      // The controller would merge the groups again.
      long total = map.groups().stream().filter(group -> !group.isLeaving()).count() - 1 + count;
      if (total > map.settings().number(PlacementOptions.MIN_SHARDS)) {
        SortedMap<String, String> least =
            new TreeMap<>(Map.of(PlacementOptions.MIN_SHARDS, Long.toString(total)));
        changes.add(new MapChange.Configured(map.settings().revision(), least));
      }
    }
    return new AdminOutcome(null, changes, shown -> shown.nextGroup() > last, "");
  }

  private AdminOutcome weigh(int id, int weight) {
    GroupInfo group = map.group(id);
    if (group == null || id == GroupInfo.META) {
      return noGroup(id);
    }
    if (weight < 0) {
      return AdminOutcome.refused("the weight must not be negative");
    }
    boolean last =
        map.groups().stream()
            .allMatch(other -> other.id() == GroupInfo.META || other == group || other.isLeaving());
    if (weight == 0 && last) {
      return AdminOutcome.refused("group " + id + " is the last one: its slots have nowhere to go");
    }
    List<MapChange> changes = new ArrayList<>();
    if (weight == 0 && PlacementOptions.hasAutoShards(map)) {
      // The controller would add the group again.
      SortedMap<String, String> off = new TreeMap<>(Map.of(PlacementOptions.AUTO_SHARDS, "no"));
      changes.add(new MapChange.Configured(map.settings().revision(), off));
    }
    changes.add(new MapChange.Weigh(id, weight));
    return new AdminOutcome(
        null, changes, shown -> shown.group(id) == null || shown.group(id).weight() == weight, "");
  }

  private AdminOutcome rebalance(boolean on) {
    MapChange slots = new MapChange.Rebalance(on);
    return new AdminOutcome(
        null,
        on ? List.of(slots, new MapChange.BalanceLeaders()) : List.of(slots),
        shown ->
            shown.ring().rebalancing() == on && (!on || shown.ring().manualLeaders().isEmpty()),
        "");
  }

  /**
   * {@code pairs}: names and values, which the router has checked already. It is told the revision
   * that was found here.
   */
  private AdminOutcome configure(long found, List<String> pairs) {
    SortedMap<String, String> values = new TreeMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      if (pairs.get(i).startsWith(ClusterSettings.START_PREFIX)
          && map.effectiveVersion() >= ClusterVersion.START_OPTIONS) {
        values.put(pairs.get(i), pairs.get(i + 1));
        continue;
      }
      if (pairs.get(i).equals(Standby.SETTING) && map.version() >= ClusterVersion.STANDBY) {
        values.put(Standby.SETTING, Standby.parse(pairs.get(i + 1)).text());
        continue;
      }
      if (pairs.get(i).equals(Standby.STAMP_SETTING) && map.version() >= ClusterVersion.STANDBY) {
        values.put(Standby.STAMP_SETTING, Integer.valueOf(pairs.get(i + 1)).toString());
        continue;
      }
      ConfigOption option = ConfigOption.find(pairs.get(i));
      if (option == null
          || !option.scope().isOfCluster()
          || map.effectiveVersion() < option.clusterVersion()) {
        return AdminOutcome.refused(UNKNOWN);
      }
      values.put(option.name(), option.normalize(pairs.get(i + 1), option.defaultValue()));
    }
    MapChange.Configured change = new MapChange.Configured(found, values);
    return values.isEmpty()
        ? AdminOutcome.refused(UNKNOWN)
        : new AdminOutcome(
            null, List.of(change), change::isOver, Long.toString(map.settings().revision()));
  }

  /** Sets the archive's IDs, unless they have changed after the revision that was found. */
  private AdminOutcome archive(long found, String timeline, String run) {
    if (map.version() < ClusterVersion.ARCHIVE) {
      return AdminOutcome.refused(UNKNOWN);
    }
    MapChange.Configured change =
        new MapChange.Configured(
            found,
            new TreeMap<>(
                Map.of(
                    ClusterSettings.ARCHIVE_TIMELINE, timeline, ClusterSettings.ARCHIVE_RUN, run)));
    return AdminOutcome.of(change, change::isOver);
  }

  /**
   * The last word is the number of the latest change that the router has found. No change begins if
   * there is a later one, or one in progress. The router is told the number to wait for.
   */
  private AdminOutcome changeRules(List<String> words, PrefixRules next) {
    ClusterRules rules = map.rules();
    long found = Long.parseLong(words.get(3));
    if (map.version() < ClusterVersion.PREFIX_RULES) {
      return AdminOutcome.refused(UNKNOWN);
    }
    if (rules.latest() != found || rules.change().isInProgress() || next.equals(rules.current())) {
      return AdminOutcome.told(Long.toString(rules.latest()));
    }
    return new AdminOutcome(
        null,
        List.of(new MapChange.RulesRequested(found, next)),
        shown -> shown.rules().latest() > found,
        Long.toString(found + 1));
  }

  /** The router has checked the rules. It is told the revision that was found here. */
  AdminOutcome judge(UserChange change) {
    Users before = map.users();
    Users after = before.with(change);
    if (change.equals(UserChange.NONE)) {
      return AdminOutcome.refused(UNKNOWN);
    }
    boolean tooMany = after.entries().size() > Math.max(Users.COUNT_MAX, before.entries().size());
    if (tooMany || after.bytes() > Math.max(Users.BYTES_MAX, before.bytes())) {
      return AdminOutcome.refused(
          "a cluster has room for "
              + Users.COUNT_MAX
              + " users with 1 MiB of rules together; delete some with ACL DELUSER");
    }
    return new AdminOutcome(
        null,
        List.of(new MapChange.UsersChanged(change)),
        shown -> change.isOver(shown.users()),
        Long.toString(before.revision()));
  }

  private AdminOutcome finishUpgrade() {
    int version = ClusterVersion.CURRENT;
    return upgrade
        .refusal()
        .map(AdminOutcome::refused)
        .orElseGet(() ->
            AdminOutcome.of(new MapChange.Upgraded(version), shown -> shown.version() >= version));
  }

  private AdminOutcome failover(int id, int to) {
    GroupInfo group = map.group(id);
    if (group == null) {
      return noGroup(id);
    }
    ReplicaInfo chosen = to == 0 ? heir(group) : group.replicaOn(to);
    if (to != 0 && map.node(to) == null) {
      return noNode(to);
    }
    if (chosen == null) {
      return AdminOutcome.refused(
          to == 0
              ? "group " + id + " has no other replica that could lead"
              : "node " + to + " holds no replica of group " + id);
    }
    if (chosen.role() != Role.VOTER || liveness.deadMillis(chosen.node()) > 0) {
      return AdminOutcome.refused(
          "node "
              + chosen.node()
              + " cannot lead group "
              + id
              + ": it is "
              + (chosen.role() == Role.VOTER ? "not alive" : "joining or leaving the group"));
    }
    int node = chosen.node();
    // The balancer ignores the meta group.
    boolean manual = id != GroupInfo.META && map.version() >= ClusterVersion.MANUAL_LEADERS;
    return AdminOutcome.of(
        manual ? new MapChange.ManualLead(id, node) : new MapChange.Lead(id, node),
        shown -> shown.group(id) == null || shown.group(id).replicas().getFirst().node() == node);
  }

  /** Who leads next when nobody is named: the next live voter that does not lead now. */
  private ReplicaInfo heir(GroupInfo group) {
    for (ReplicaInfo replica : group.replicas().subList(1, group.replicas().size())) {
      if (replica.role() == Role.VOTER
          && liveness.deadMillis(replica.node()) == 0
          && replica.node() != leader.applyAsInt(group.id())) {
        return replica;
      }
    }
    return null;
  }
}
