package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Exchanges replicas between two nodes, first to balance the replicas over each node's lanes, then
 * to balance the bytes over the nodes. An exchange keeps the counts of replicas even and moves no
 * leader, so no other balancer undoes it.
 */
@NullMarked
final class ReplicaExchange {
  /** Nodes whose bytes differ by less than this factor, relative to their sizes, are even. */
  private static final double UNEVEN = 1.15;

  /** This is added to each data group's size, so that small differences cause no moves. */
  private static final long BASE_BYTES = 4 << 20;

  /** The number of partners that are tried for one node. */
  private static final int PARTNERS = 24;

  /**
   * Represents no replica in an exchange. A node with more replicas than its partner may give one
   * away without receiving one.
   */
  private static final int NONE = -1;

  private interface Gain {
    /**
     * The benefit to a node if its replica of group {@code leaves} is exchanged for one of group
     * {@code arrives}.
     */
    double of(int leaves, int arrives);
  }

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final NodeShares shares;
  private final List<List<Integer>> followers = new ArrayList<>();
  private final long[] bytes;

  /**
   * Marks the nodes that are already in an exchange, because a plan allows only one for each node.
   */
  private final boolean[] taken;

  ReplicaExchange(PlanBuilder plan) {
    this.plan = plan;
    layout = plan.clusterLayout;
    shares = plan.shares;
    bytes = new long[layout.nodeIds.length];
    taken = new boolean[bytes.length];
    IntStream.range(0, bytes.length).forEach(_ -> followers.add(new ArrayList<>()));
    for (int g = 0; g < layout.holders.length; g++) {
      for (int node : layout.holders[g]) {
        bytes[node] += size(g);
        if (node != layout.holders[g][0]) {
          followers.get(node).add(g);
        }
      }
    }
  }

  private long size(int g) {
    return g == NONE || layout.groupId(g) == GroupInfo.META ? 0 : BASE_BYTES + plan.space.size(g);
  }

  private List<Integer> takers() {
    return IntStream.range(0, bytes.length).filter(node -> layout.takes[node]).boxed().toList();
  }

  void evenLanes() {
    List<Integer> uneven = takers().stream().filter(shares::hasUnevenLanes).toList();
    List<Integer> partners = new ArrayList<>(uneven);
    takers().stream().filter(node -> !shares.hasUnevenLanes(node)).forEach(partners::add);
    for (int node : uneven) {
      String reason =
          "the replicas of node " + layout.nodeIds[node] + " are spread unevenly over its lanes";
      for (int other : available(partners, node)) {
        exchange(node, other, (g, h) -> h == NONE ? 0 : laneGain(node, other, g, h), reason);
      }
    }
  }

  private int laneGain(int node, int other, int g, int h) {
    return shares.laneGain(node, g, h) + shares.laneGain(other, h, g);
  }

  void evenBytes() {
    List<Integer> emptiestFirst =
        takers().stream().sorted(Comparator.comparingDouble(node -> fill(node, 0))).toList();
    for (int node : emptiestFirst.reversed()) {
      for (int other : available(emptiestFirst, node)) {
        if (fill(node, 0) > UNEVEN * fill(other, 0)) {
          String reason =
              "node "
                  + layout.nodeIds[node]
                  + " holds more data for its size than node "
                  + layout.nodeIds[other];
          exchange(node, other, (g, h) -> byteGain(node, other, g, h), reason);
        }
      }
    }
  }

  /**
   * How much the exchange relieves the fuller node; 0 if that does not justify copying the
   * replicas.
   */
  private double byteGain(int node, int other, int g, int h) {
    long moved = size(g) - size(h);
    double gain = fill(node, 0) - Math.max(fill(node, -moved), fill(other, moved));
    boolean oneLane = shares.lanes(node) == 1 && shares.lanes(other) == 1;
    boolean worthwhile = gain * shares.size(node) >= (size(g) + size(h)) / 10.0;
    return worthwhile && (oneLane || laneGain(node, other, g, h) >= 0) ? gain : 0;
  }

  private double fill(int node, long more) {
    return (bytes[node] + more) / shares.size(node);
  }

  /**
   * The nodes that can still exchange a replica with {@code node}. Those in its zone come first,
   * because any replica can move within a zone.
   */
  private List<Integer> available(List<Integer> nodes, int node) {
    List<Integer> near = new ArrayList<>();
    List<Integer> far = new ArrayList<>();
    for (int i = 0; i < nodes.size() && near.size() < PARTNERS && !taken[node]; i++) {
      int other = nodes.get(i);
      if (other != node && !taken[other]) {
        (layout.zones[other] == layout.zones[node] ? near : far).add(other);
      }
    }
    near.addAll(far);
    return near.subList(0, Math.min(PARTNERS, near.size()));
  }

  private void exchange(int node, int other, Gain gain, String reason) {
    if (taken[node]) {
      return;
    }
    List<Integer> back =
        new ArrayList<>(layout.load[node] > layout.load[other] ? List.of(NONE) : List.of());
    followers.get(other).stream().filter(h -> plan.mayMove(h, other, node)).forEach(back::add);
    double best = 0;
    int leaves = NONE;
    int arrives = NONE;
    for (int g : followers.get(node)) {
      for (int h : plan.mayMove(g, node, other) ? back : List.<Integer>of()) {
        double worth = gain.of(g, h);
        if (worth > best) {
          best = worth;
          leaves = g;
          arrives = h;
        }
      }
    }
    if (leaves != NONE) {
      taken[node] = true;
      taken[other] = true;
      plan.move(leaves, node, other, reason);
      if (arrives != NONE) {
        plan.move(arrives, other, node, reason);
      }
    }
  }
}
