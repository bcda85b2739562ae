package io.pontoon.node.placement;

import io.pontoon.node.placement.LeaderExchange.Step;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Relieves overloaded nodes by the cheapest measure that helps: first it moves leaderships, then
 * the leaders' replicas, then slots. The more expensive a measure is, the longer the overload must
 * have lasted.
 */
@NullMarked
final class LoadBalancer {
  /**
   * The number of a node's busiest groups, and of the least loaded nodes, that a step considers.
   */
  private static final int CANDIDATES = 8;

  private static final double REPLICAS_AFTER = 1.5;
  static final double SLOTS_AFTER = 2;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final LeaderExchange exchange;

  LoadBalancer(PlanBuilder plan, GroupLoads loads, LeaderExchange exchange) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.exchange = exchange;
  }

  void moveLeaders() {
    for (int node : overloaded(1)) {
      for (int g : busiest(node)) {
        if (layout.free[g] && loads.isOverloaded(node) && plan.hasRoomForLeads()) {
          carryOut(node, exchange.find(g, other -> isLighter(other, g), this::relieves));
        }
      }
    }
  }

  /**
   * Relieves overloaded nodes by moving replicas. The leading replica of a busy group moves to a
   * node that has no replica of that group. In exchange, the leader of a quieter group moves the
   * other way.
   */
  void moveReplicas() {
    for (int node : overloaded(REPLICAS_AFTER)) {
      for (int g : busiest(node)) {
        if (layout.free[g] && loads.isOverloaded(node)) {
          carryOut(node, replicaExchange(g, node));
        }
      }
    }
  }

  private List<Step> replicaExchange(int g, int node) {
    for (int cool :
        loads.coolestFirst().stream()
            .filter(to -> plan.mayMove(g, node, to))
            .limit(CANDIDATES)
            .toList()) {
      for (int quiet : exchange.led(cool)) {
        List<Step> steps = List.of(new Step(g, node, cool), new Step(quiet, cool, node));
        if (isLighter(quiet, g)
            && plan.mayMove(quiet, cool, node)
            && exchange.laneGain(steps) >= 0
            && relieves(steps)) {
          return steps;
        }
      }
    }
    return List.of();
  }

  /**
   * Moves slots away from all nodes with above-average load in one change, because the next change
   * must wait until these slots have moved.
   */
  void moveSlots() {
    // Do not move slots if an operator has set the groups' shares with weights.
    if (!overloaded(SLOTS_AFTER).isEmpty()
        && layout.groups.stream().allMatch(group -> group.weight() <= 1)) {
      SlotShedding shedding = new SlotShedding(plan, loads, exchange);
      loads.coolestFirst().reversed().stream()
          .filter(loads::isUneven)
          .toList()
          .forEach(shedding::relieve);
      shedding.finish();
    }
  }

  /** The nodes whose overload has lasted {@code delays} times the usual delay, worst first. */
  private List<Integer> overloaded(double delays) {
    return loads.coolestFirst().reversed().stream()
        .filter(loads::isOverloaded)
        .filter(node -> busiest(node).stream().limit(1).anyMatch(g -> plan.hasLasted(g, delays)))
        .toList();
  }

  private List<Integer> busiest(int node) {
    return exchange.led(node).stream()
        .filter(g -> loads.work(g) > 0)
        .sorted(Comparator.comparingLong(g -> -loads.work(g)))
        .limit(CANDIDATES)
        .toList();
  }

  private boolean isLighter(int one, int other) {
    return loads.work(one) <= loads.work(other) / 2;
  }

  /**
   * Whether the moves take work from the overloaded node, and leave every node that gains work
   * clearly less loaded than that node.
   */
  private boolean relieves(List<Step> steps) {
    TreeMap<Integer, Long> gains = new TreeMap<>();
    for (Step step : steps) {
      gains.merge(step.from(), -loads.work(step.g()), Long::sum);
      gains.merge(step.to(), loads.work(step.g()), Long::sum);
    }
    int source = steps.getFirst().from();
    double limit = GroupLoads.WORTHWHILE * loads.level(source);
    return loads.level(source, gains.getOrDefault(source, 0L)) < 0.99 * loads.level(source)
        && gains.entrySet().stream()
            .allMatch(gain ->
                gain.getValue() <= 0 || loads.level(gain.getKey(), gain.getValue()) <= limit);
  }

  private void carryOut(int node, List<Step> steps) {
    exchange.carryOut(steps, loads.overload(node));
    steps.forEach(step -> loads.shift(step.from(), step.to(), (double) loads.work(step.g())));
  }
}
