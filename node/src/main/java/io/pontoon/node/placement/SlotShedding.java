package io.pontoon.node.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Gives busy slots of overloaded nodes to groups that are led elsewhere, in one change. */
@NullMarked
final class SlotShedding {
  /** A node gives away slots until its load is at most this multiple of the mean load. */
  private static final double EVEN = 1.05;

  private record Piece(int g, SlotRange range, double work) {}

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final LeaderExchange exchange;
  private final RingEdit ring;
  private String reason = "";
  private int slots;

  /**
   * The group that received the last slot range. It receives the following ranges too, so that
   * groups keep long contiguous ranges.
   */
  private int receiver = -1;

  SlotShedding(PlanBuilder plan, GroupLoads loads, LeaderExchange exchange) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.exchange = exchange;
    this.ring = new RingEdit(layout.map.ring().wanted());
  }

  void relieve(int node) {
    List<Piece> pieces = movable(node);
    double rest = loads.level(node, -pieces.stream().mapToDouble(Piece::work).sum());
    if (rest > GroupLoads.WORTHWHILE * loads.level(node)) {
      return;
    }
    String overload = loads.overload(node);
    for (Piece piece : pieces) {
      int from = layout.groupId(piece.g);
      if (loads.level(node, -piece.work / 2) > loads.mean()
          && ring.canGive(from, piece.range)
          && findReceiver(node, piece)) {
        for (int holder : layout.holders[receiver]) {
          plan.space.add(holder, layout.holds(piece.g, holder) ? 0 : bytes(piece));
        }
        slots += ring.count(from, piece.range);
        ring.give(piece.range, from, layout.groupId(receiver));
        loads.shift(node, layout.holders[receiver][0], piece.work);
        reason = reason.isEmpty() ? overload : reason;
      }
    }
  }

  /**
   * The slot ranges that the node leads, busiest first. The busiest range is left out if it alone
   * exceeds the node's fair load, because moving it would only overload another node.
   */
  private List<Piece> movable(int node) {
    List<Piece> pieces = new ArrayList<>();
    for (int g : exchange.led(node)) {
      loads
          .ranges(g)
          .forEach(range -> pieces.add(new Piece(g, range, range.share() * loads.work(g))));
    }
    pieces.sort(Comparator.comparingDouble(Piece::work).reversed());
    if (!pieces.isEmpty() && pieces.getFirst().work > loads.mean() * plan.shares.lanes(node)) {
      pieces.removeFirst();
    }
    return pieces;
  }

  private boolean findReceiver(int node, Piece piece) {
    if (receiver >= 0
        && loads.level(layout.holders[receiver][0], piece.work / 2) <= loads.mean()
        && accepts(receiver, node, piece)) {
      return true;
    }
    for (int cool : loads.coolestFirst()) {
      if (!isWorthwhile(node, cool, piece)) {
        continue;
      }
      receiver =
          exchange.led(cool).stream()
              .filter(g -> accepts(g, node, piece))
              .min(Comparator.comparingLong(loads::work).thenComparingLong(plan.space::size))
              .orElse(-1);
      if (receiver >= 0) {
        return true;
      }
    }
    return false;
  }

  private boolean isWorthwhile(int from, int to, Piece piece) {
    double limit = Math.max(EVEN * loads.mean(), GroupLoads.WORTHWHILE * loads.level(from));
    return from != to && loads.level(to, piece.work) <= limit;
  }

  private boolean accepts(int g, int node, Piece piece) {
    boolean accepts =
        !layout.groups.get(g).isLeaving() && isWorthwhile(node, layout.holders[g][0], piece);
    for (int holder : layout.holders[g]) {
      accepts =
          accepts
              && (layout.holds(piece.g, holder)
                  || plan.space.fitsKeys(piece.g, holder, bytes(piece)));
    }
    return accepts;
  }

  private long bytes(Piece piece) {
    int group = layout.groupId(piece.g);
    return plan.space.size(piece.g)
        * ring.count(group, piece.range)
        / Math.max(1, ring.count(group));
  }

  void finish() {
    if (slots > 0) {
      plan.reshape(ring.change(List.of()), "move " + slots + " busy slots to other groups", reason);
    }
  }
}
