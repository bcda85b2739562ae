package io.pontoon.node.placement;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Records in the map the zone that most commands come from. Later plans treat that zone like a
 * {@code leader-zone}, and a new controller continues with it.
 */
@NullMarked
final class LoadZone {
  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final ClusterMap map;
  private final GroupLoads loads;

  LoadZone(PlanBuilder plan, GroupLoads loads) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.map = layout.map;
    this.loads = loads;
  }

  /** The load is considered only if {@code followsLoad} is set. */
  void decide(boolean followsLoad) {
    String recorded = map.settings().loadZone();
    String wanted = plan.load.wantedZone();
    String obstacle = obstacle();
    if (!obstacle.isEmpty()) {
      release(obstacle);
    } else if (followsLoad) {
      int[] saturated = dataGroups().filter(loads::isSaturated).toArray();
      if (saturated.length > 0) {
        IntStream.of(saturated)
            .filter(g -> plan.hasLasted(g, 1))
            .findFirst()
            .ifPresent(g -> release(loads.saturation(g)));
      } else if (!wanted.equals(recorded)) {
        if (!wanted.isEmpty() && canLeadAll(wanted)) {
          record(wanted, "lead from zone " + wanted, "most commands come from there");
        } else {
          release("the leaders no longer follow its commands");
        }
      }
    }
  }

  /** Why leaders must not follow the load; empty if they may. */
  private String obstacle() {
    if (map.version() < ClusterVersion.LOAD_ZONE) {
      return "the upgrade is not finished";
    } else if (!map.settings().text(PlacementOptions.LEADER_ZONE).isEmpty()) {
      return "leader-zone is set";
    } else if (!map.ring().manualLeaders().isEmpty()) {
      return "FAILOVER has chosen leaders";
    }
    return plan.placementLimits.thresholds().packsLeaders() ? "" : "placement.leaders is spread";
  }

  private IntStream dataGroups() {
    return IntStream.range(0, layout.holders.length)
        .filter(g -> layout.groupId(g) != GroupInfo.META && layout.holders[g].length > 0);
  }

  /** Whether one node of the zone has time for all leaders, so that the move costs no capacity. */
  private boolean canLeadAll(String zone) {
    double quiet = plan.placementLimits.thresholds().laneQuiet();
    return IntStream.range(0, layout.nodeIds.length)
        .filter(node -> map.nodes().get(node).zone().equals(zone) && plan.isFit(node))
        .anyMatch(node -> map.settings().hasPackedLeaders() || loads.busiestIfLedBy(node) < quiet);
  }

  private void release(String why) {
    String recorded = map.settings().loadZone();
    if (!recorded.isEmpty()) {
      record("", "stop preferring zone " + recorded, why);
    }
  }

  private void record(String zone, String what, String why) {
    TreeMap<String, String> value = new TreeMap<>(Map.of(ClusterSettings.LOAD_ZONE, zone));
    plan.add(new MapChange.Configured(map.settings().revision(), value), what, why);
  }
}
