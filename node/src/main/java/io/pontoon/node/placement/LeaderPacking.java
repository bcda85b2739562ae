package io.pontoon.node.placement;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps all leaders on one node while their load fits, because a connection's commands then need
 * fewer messages and syncs. The map records whether they are packed, so a new controller continues
 * in the same mode.
 */
@NullMarked
final class LeaderPacking {
  /**
   * How long the load must stay low before all leaders are packed on one node, as a multiple of the
   * time that it must stay high before they are spread.
   */
  private static final int GATHER_AFTER = 15;

  /** Sampling every n-th slot is enough to find the node that leads the most slots. */
  private static final int SAMPLED_SLOT = 16;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final PlacementLimits.Thresholds thresholds;
  private boolean isPacked;

  LeaderPacking(PlanBuilder plan, GroupLoads loads) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.thresholds = plan.placementLimits.thresholds();
    this.isPacked = layout.map.settings().hasPackedLeaders();
  }

  boolean isPacked() {
    return isPacked;
  }

  /**
   * Switches between packed and spread leaders if the current mode no longer suits the cluster. The
   * load is considered only if {@code followsLoad} is set.
   */
  void decide(boolean followsLoad) {
    String obstacle = obstacle();
    if (isPacked && !obstacle.isEmpty()) {
      change(false, obstacle);
    } else if (isPacked && followsLoad) {
      dataGroups()
          .filter(g -> loads.isSaturated(g) && plan.hasLasted(g, 1))
          .findFirst()
          .ifPresent(g -> change(false, loads.saturation(g)));
    } else if (followsLoad
        && obstacle.isEmpty()
        && isQuiet()
        && plan.load.past().quietMillis() >= GATHER_AFTER * thresholds.afterMillis()) {
      change(true, "their load fits one node");
    }
  }

  private void change(boolean packs, String why) {
    isPacked = packs;
    TreeMap<String, String> value =
        new TreeMap<>(Map.of(ClusterSettings.LEADERS_PACKED, packs ? "yes" : "no"));
    plan.add(
        new MapChange.Configured(layout.map.settings().revision(), value),
        packs ? "pack the leaders" : "spread the leaders",
        why);
  }

  /** Why leaders cannot be packed regardless of their load; empty if they can. */
  private String obstacle() {
    if (!thresholds.packsLeaders()) {
      return "placement.leaders is spread";
    } else if (layout.map.version() < ClusterVersion.GROUPS_ON_DEMAND) {
      return "the upgrade is not finished";
    }
    return homes().findAny().isEmpty() ? "no node holds all groups" : "";
  }

  private IntStream dataGroups() {
    return IntStream.range(0, layout.holders.length)
        .filter(g -> layout.groupId(g) != GroupInfo.META && layout.holders[g].length > 0);
  }

  /** The active nodes that have a replica of every group that is not leaving. */
  private IntStream homes() {
    return IntStream.range(0, layout.takes.length)
        .filter(node -> !layout.unfit[node])
        .filter(node ->
            dataGroups().allMatch(g -> layout.holds(g, node) || layout.groups.get(g).isLeaving()));
  }

  /** The node that should lead: the one that leads most slots already; -1 if none can. */
  private int home() {
    int[] homes = homes().filter(plan::mayLead).toArray();
    int[] slots = new int[layout.takes.length];
    for (int slot = 0; homes.length > 1 && slot < SlotOwners.SLOTS; slot += SAMPLED_SLOT) {
      int g = layout.group(layout.map.slots().of(slot));
      if (g >= 0 && layout.holders[g].length > 0) {
        slots[layout.holders[g][0]]++;
      }
    }
    return IntStream.of(homes).reduce((a, b) -> slots[b] > slots[a] ? b : a).orElse(-1);
  }

  boolean isQuiet() {
    int home = home();
    return home >= 0 && loads.busiestIfLedBy(home) < thresholds.laneQuiet();
  }

  /** Gives all leaderships to one node, unless an operator has chosen leaders. */
  void gather() {
    int home = home();
    if (home >= 0 && layout.map.ring().manualLeaders().isEmpty()) {
      dataGroups()
          .filter(g -> layout.free[g] && layout.holders[g][0] != home && layout.holds(g, home))
          .takeWhile(_ -> plan.hasRoomForLeads())
          .forEach(g -> plan.lead(g, home, "the leaders are packed there"));
    }
  }

  String explain() {
    if (!layout.map.ring().manualLeaders().isEmpty()) {
      return "as chosen by FAILOVER, until REBALANCE START";
    } else if (!obstacle().isEmpty()) {
      return "spread, because " + obstacle();
    }
    int home = home();
    if (home < 0) {
      return "unchanged, because no node that holds all groups is fit to lead";
    }
    String load = "take " + GroupLoads.percent(loads.busiestIfLedBy(home)) + " of a lane";
    return isPacked
        ? "packed on node "
            + layout.nodeIds[home]
            + ", which is faster while their load fits; they "
            + load
            + ", and spread at "
            + GroupLoads.percent(thresholds.laneBusy())
        : "spread; together they "
            + load
            + ", and they gather when that stays below "
            + GroupLoads.percent(thresholds.laneQuiet());
  }
}
