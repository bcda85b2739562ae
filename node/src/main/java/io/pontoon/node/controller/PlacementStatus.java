package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.placement.Liveness;
import io.pontoon.node.placement.PlacementOptions;
import io.pontoon.node.placement.Plan;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's latest decisions and the problems that it cannot solve, for the log, the metrics
 * and {@code REBALANCE STATUS}. Used on the controller's thread, except where stated.
 */
@NullMarked
final class PlacementStatus {
  private static final Logger log = LoggerFactory.getLogger(Controller.class);

  private static final int DECISIONS_MAX = 20;

  private record Decision(long nanos, String text) {}

  private final ArrayDeque<Decision> decisions = new ArrayDeque<>();
  private volatile Plan.Blocked blocked = Plan.Blocked.NOTHING;
  private volatile List<Plan.HotSlot> hotSlots = List.of();
  private String groupsReason = "";
  private String leadersReason = "";

  void planned(Plan plan, long now) {
    plan.decisions().forEach(text -> decided(text, now));
    Plan.Blocked next = plan.blocked();
    if (blocked.reason().isEmpty() && !next.reason().isEmpty()) {
      log.warn(
          "placement is blocked for {} replicas and {} slots: {}",
          next.replicas(),
          next.slots(),
          next.reason());
    } else if (!blocked.reason().isEmpty() && next.reason().isEmpty()) {
      log.info("placement is no longer blocked");
    }
    blocked = next;
    hotSlots = plan.hotSlots();
    groupsReason = plan.sizing().groups();
    leadersReason = plan.sizing().leaders();
  }

  void decided(String text, long now) {
    log.info("placement: {}", text);
    decisions.addFirst(new Decision(now, text));
    if (decisions.size() > DECISIONS_MAX) {
      decisions.removeLast();
    }
  }

  /** Called when this node stops leading the meta group. */
  void clear() {
    blocked = Plan.Blocked.NOTHING;
    hotSlots = List.of();
    decisions.clear();
  }

  /** May be called on any thread. */
  Plan.Blocked blocked() {
    return blocked;
  }

  /** May be called on any thread. */
  List<Plan.HotSlot> hotSlots() {
    return hotSlots;
  }

  /** Lines of {@code key:value}, each after a line break. */
  String text(ClusterMap map, Liveness liveness, int silentZones, long now) {
    String zone = map.settings().text(PlacementOptions.LEADER_ZONE);
    StringBuilder text =
        new StringBuilder("\ngroups_under_replicated:")
            .append(map.groups().stream().filter(group -> lacksVoter(map, liveness, group)).count())
            .append("\nzones_silent:")
            .append(silentZones)
            .append("\nreplicas_blocked:")
            .append(blocked.replicas())
            .append("\nslots_blocked:")
            .append(blocked.slots())
            .append("\nblocked_reason:")
            .append(orNone(blocked.reason()))
            .append("\nauto_shards:")
            .append(map.settings().text(PlacementOptions.AUTO_SHARDS))
            .append("\nleader_zone:")
            .append(orNone(zone.replaceAll("\\p{Cntrl}", "?")))
            .append("\nload_zone:")
            .append(orNone(map.settings().loadZone()))
            .append("\nhot_slots:")
            .append(
                orNone(
                    hotSlots.stream().map(PlacementStatus::text).collect(Collectors.joining("; "))))
            .append("\ngroups_reason:")
            .append(orNone(groupsReason))
            .append("\nleaders_reason:")
            .append(orNone(leadersReason));
    int number = 0;
    for (Decision decision : decisions) {
      text.append("\ndecision_").append(++number).append(':');
      text.append((now - decision.nanos) / 1_000_000_000).append(" s ago: ").append(decision.text);
    }
    return text.toString();
  }

  private static String text(Plan.HotSlot hot) {
    return "slot "
        + hot.slot()
        + " of group "
        + hot.group()
        + " serves "
        + hot.work()
        + " commands per second and takes "
        + Math.round(100 * hot.busy())
        + "% of a lane";
  }

  private static String orNone(String text) {
    return text.isEmpty() ? "none" : text;
  }

  private static boolean lacksVoter(ClusterMap map, Liveness liveness, GroupInfo group) {
    int live = 0;
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      boolean isThere =
          map.node(replica.node()) != null && liveness.deadMillis(replica.node()) == 0;
      live += isThere && replica.role() != GroupInfo.Role.JOINING ? 1 : 0;
    }
    return live < Math.min(map.ring().replication(), map.nodes().size());
  }
}
