package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Moves a group's leadership without making the numbers of leaders per node or per lane less even.
 * The receiving node passes another leadership on, and so on, until one returns to the first node
 * or reaches a node with fewer leaders. So {@link LeaderBalancer} finds nothing to undo.
 */
@NullMarked
final class LeaderExchange {
  /** The number of lanes that one search visits at most. */
  private static final int VISITS_MAX = 512;

  /** One move of a group's leadership to another node. */
  record Step(int g, int from, int to) {}

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final int[] leads;

  /**
   * The lanes of all nodes are numbered consecutively. This holds the number of each node's first
   * lane.
   */
  private final int[] firstLane;

  private final int[] laneLeads;
  private final List<List<Integer>> led = new ArrayList<>();

  LeaderExchange(PlanBuilder plan) {
    this.plan = plan;
    layout = plan.clusterLayout;
    leads = plan.shares.leaderHeadStarts(plan);
    firstLane = new int[leads.length + 1];
    for (int node = 0; node < leads.length; node++) {
      firstLane[node + 1] = firstLane[node] + plan.shares.lanes(node);
      led.add(new ArrayList<>());
    }
    laneLeads = new int[firstLane[leads.length]];
    for (int g = 0; g < layout.holders.length; g++) {
      if (layout.groupId(g) != GroupInfo.META && layout.holders[g].length > 0) {
        int node = layout.holders[g][0];
        leads[node]++;
        laneLeads[lane(g, node)]++;
        led.get(node).add(g);
      }
    }
  }

  private int lane(int g, int node) {
    return firstLane[node] + plan.shares.lane(g, node);
  }

  /** The data groups that a node should lead, and that the plan may still change. */
  List<Integer> led(int node) {
    return led.get(node).stream().filter(g -> layout.free[g]).toList();
  }

  /** Moves leaders from lanes that lead at least two groups more than another of their node. */
  void spreadOverLanes() {
    for (int node = 0; node < leads.length && plan.hasRoomForLeads(); node++) {
      for (int g : plan.mayLead(node) ? led(node) : List.<Integer>of()) {
        if (layout.free[g] && laneLeads[lane(g, node)] >= fewest(node) + 2) {
          List<Step> steps = find(g, _ -> true, found -> laneGain(found) > 0);
          carryOut(steps, "the leaders of node " + layout.nodeIds[node] + " share a lane");
        }
      }
    }
  }

  private int fewest(int node) {
    int fewest = Integer.MAX_VALUE;
    for (int lane = firstLane[node]; lane < firstLane[node + 1]; lane++) {
      fewest = Math.min(fewest, laneLeads[lane]);
    }
    return fewest;
  }

  /**
   * Finds the shortest chain of leader moves that takes group {@code g} from its node and that
   * {@code wanted} accepts; empty if the search finds none.
   *
   * @param others the other groups that may move
   */
  List<Step> find(int g, IntPredicate others, Predicate<List<Step>> wanted) {
    int source = layout.holders[g][0];
    ArrayDeque<List<Step>> open = new ArrayDeque<>();
    BitSet seen = new BitSet();
    extend(List.of(), g, open, seen);
    for (int visits = 0; visits < VISITS_MAX && !open.isEmpty(); visits++) {
      List<Step> steps = open.remove();
      Step last = steps.getLast();
      boolean keepsCounts = last.to == source || leads[last.to] < leads[source];
      if (keepsCounts && laneGain(steps) >= 0 && wanted.test(steps)) {
        return steps;
      }
      int arrived = lane(last.g, last.to);
      for (int next : led.get(last.to)) {
        int gives = lane(next, last.to);
        if (layout.free[next]
            && (gives == arrived || laneLeads[gives] > laneLeads[arrived])
            && others.test(next)
            && steps.stream().noneMatch(step -> step.g == next)) {
          extend(steps, next, open, seen);
        }
      }
    }
    return List.of();
  }

  private void extend(List<Step> steps, int g, ArrayDeque<List<Step>> open, BitSet seen) {
    int from = layout.holders[g][0];
    for (int to : layout.holders[g]) {
      if (to != from && plan.mayLead(to) && !seen.get(lane(g, to))) {
        // Keep the starting node's lanes unvisited: the caller may reject one chain that returns
        // there and accept another.
        seen.set(lane(g, to), steps.isEmpty() || to != steps.getFirst().from);
        List<Step> longer = new ArrayList<>(steps);
        longer.add(new Step(g, from, to));
        open.add(longer);
      }
    }
  }

  /**
   * How much more even these leader moves make the lanes: the decrease in the sum of the squared
   * numbers of leaders per lane.
   */
  int laneGain(List<Step> steps) {
    TreeMap<Integer, Integer> changes = new TreeMap<>();
    for (Step step : steps) {
      changes.merge(lane(step.g, step.from), -1, Integer::sum);
      changes.merge(lane(step.g, step.to), 1, Integer::sum);
    }
    return changes.entrySet().stream()
        .mapToInt(lane -> -lane.getValue() * (2 * laneLeads[lane.getKey()] + lane.getValue()))
        .sum();
  }

  /** Adds the steps to the plan. A step to a node without a replica moves the leader's replica. */
  void carryOut(List<Step> steps, String reason) {
    for (Step step : steps) {
      if (layout.holds(step.g, step.to)) {
        plan.lead(step.g, step.to, reason);
      } else {
        plan.moveLeader(step.g, step.to, reason);
      }
      leads[step.from]--;
      leads[step.to]++;
      laneLeads[lane(step.g, step.from)]--;
      laneLeads[lane(step.g, step.to)]++;
    }
  }
}
