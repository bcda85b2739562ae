package io.pontoon.tests.sim.work;

import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Simulates an operator after the faults have ended. If a process and all nodes that it knows have
 * new addresses, the operator restarts it with a current address, as the manual says. Processes
 * that know enough addresses to find each other are left alone, so that a failure to do so is
 * detected.
 */
@NullMarked
public final class AddressRepair {
  private static final long PERIOD_NANOS = 500_000_000;

  /**
   * The number of times that the repair runs. Once is not enough: after the last fault, a node may
   * refuse to start on its damaged data, and return with an empty disk seconds later.
   */
  private static final int ROUNDS = 20;

  private final SimWorld world;

  public AddressRepair(SimWorld world) {
    this.world = world;
  }

  public void start() {
    for (int round = 1; round <= ROUNDS; round++) {
      world.after(round * PERIOD_NANOS, this::repair);
    }
  }

  private void repair() {
    if (!world.isOver()) {
      strandedNodes().forEach(SimNode::restartWithCurrentSeeds);
      world.routers().stream()
          .filter(SimRouter::isStranded)
          .forEach(SimRouter::restartWithCurrentNodes);
    }
  }

  /**
   * The nodes that cannot reach the largest connected set of nodes through any address that they
   * know. Empty while a node is starting.
   */
  public List<SimNode> strandedNodes() {
    List<SimNode> nodes =
        world.nodes().stream()
            .filter(node -> !node.isLost() || world.plan().lostAreWiped())
            .toList();
    if (nodes.stream().anyMatch(node -> node.core() == null)) {
      return List.of();
    }
    // A node that has not joined the cluster yet tells other nodes no addresses.
    List<SimNode> relays =
        nodes.stream().filter(node -> node.core().map().node(node.id()) != null).toList();
    List<SimNode> largest = largestLinkedSet(relays);
    return nodes.stream()
        .filter(node -> !largest.contains(node))
        .filter(node ->
            relays.contains(node)
                || largest.stream()
                    .noneMatch(other -> node.hasSeed(other) || areLinked(node, other)))
        .toList();
  }

  private static boolean areLinked(SimNode one, SimNode other) {
    return one.hasAddressOf(other) || other.hasAddressOf(one);
  }

  private static List<SimNode> largestLinkedSet(List<SimNode> nodes) {
    List<List<SimNode>> sets = new ArrayList<>();
    nodes.forEach(node -> sets.add(new ArrayList<>(List.of(node))));
    // Try seed addresses last, because a node stops using them once it is connected to a majority.
    boolean hasMerged = true;
    while (hasMerged) {
      hasMerged = mergeTwo(sets, 0) || mergeTwo(sets, nodes.size() / 2);
    }
    return sets.stream().reduce(List.of(), (one, other) -> other.size() > one.size() ? other : one);
  }

  /**
   * Merges two of the sets whose nodes can find each other, and returns whether it found such a
   * pair. Seed addresses count only for the nodes of a set that has at most {@code minority} nodes.
   */
  private static boolean mergeTwo(List<List<SimNode>> sets, int minority) {
    for (List<SimNode> from : sets) {
      for (List<SimNode> to : sets) {
        if (!from.equals(to) && reaches(from, to, from.size() <= minority)) {
          sets.remove(to);
          from.addAll(to);
          return true;
        }
      }
    }
    return false;
  }

  private static boolean reaches(List<SimNode> from, List<SimNode> to, boolean asksSeeds) {
    return from.stream()
        .anyMatch(node ->
            to.stream()
                .anyMatch(other -> node.hasAddressOf(other) || (asksSeeds && node.hasSeed(other))));
  }
}
