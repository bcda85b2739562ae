package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the nodes of groups that are added: those with the fewest replicas among the nodes that
 * have room, each in a different zone if possible.
 */
@NullMarked
public final class NewGroups {
  private final ClusterLayout layout;
  private final NodeSpace space;

  private final NodeShares shares;

  /** The bytes that each new group is expected to take over from the others. */
  private long share;

  /**
   * For each node, the bytes that its groups will hand to the new groups, minus the bytes of the
   * new replicas that are placed on it.
   */
  private final long[] freed;

  private int nextId;
  private String refusal = "";

  NewGroups(PlanBuilder plan) {
    layout = plan.clusterLayout;
    space = plan.space;
    shares = plan.shares;
    freed = new long[layout.nodeIds.length];
    nextId = layout.map.nextGroup();
  }

  /** Plans {@code count} groups that take their slots from all other groups. */
  public NewGroups(ClusterMap map, Liveness liveness, Load load, int count) {
    this(
        new PlanBuilder(
            new ClusterLayout(map, liveness, PlacementLimits.DEFAULT),
            load,
            PlacementLimits.DEFAULT));
    takeFromAll(count);
  }

  /** Declares that the next {@code count} groups take their slots from all other groups. */
  void takeFromAll(int count) {
    long weights = count;
    for (GroupInfo group : layout.groups) {
      weights += group.id() == GroupInfo.META ? 0 : group.weight();
    }
    for (int g = 0; g < layout.holders.length; g++) {
      long part = space.size(g) / weights;
      share += part;
      for (int node : layout.holders[g]) {
        freed[node] += part * count;
      }
    }
  }

  /** Declares that the next group, which has this ID, takes {@code bytes} from group {@code g}. */
  void takeFrom(int g, long bytes, int id) {
    nextId = id;
    share = bytes;
    for (int node : layout.holders[g]) {
      freed[node] += bytes;
    }
  }

  /** The IDs of the next group's nodes; empty if it does not fit, see {@link #refusal}. */
  public List<Integer> next(int copies) {
    List<Integer> left =
        new ArrayList<>(
            IntStream.range(0, freed.length).filter(node -> layout.takes[node]).boxed().toList());
    left.sort(
        Comparator.<Integer>comparingInt(node -> layout.load[node])
            .thenComparingInt(
                node -> shares.lanes(node) == 1 ? 0 : shares.crowdingOfNew(nextId, node)));
    int[] zones = new int[layout.zoneCount];
    int[] chosen = new int[copies];
    for (int i = 0; i < copies; i++) {
      int least = left.stream().mapToInt(node -> zones[layout.zones[node]]).min().orElseThrow();
      List<Integer> spread =
          left.stream().filter(node -> zones[layout.zones[node]] == least).toList();
      int best = spread.stream().filter(this::fits).findFirst().orElse(-1);
      if (best < 0) {
        refusal = space.whyNot(spread.getFirst(), growth(spread.getFirst()));
        return List.of();
      }
      left.remove(Integer.valueOf(best));
      zones[layout.zones[best]]++;
      layout.load[best]++;
      shares.addNew(nextId, best);
      space.add(best, growth(best));
      freed[best] = Math.max(0, freed[best] - share);
      chosen[i] = layout.nodeIds[best];
    }
    nextId++;
    return Arrays.stream(chosen)
        .boxed()
        .sorted(Comparator.comparing(id -> id != packedOn()))
        .toList();
  }

  /** The ID of the node that leads all groups, and so should lead new ones too; 0 for none. */
  private int packedOn() {
    GroupInfo any = layout.map.group(layout.map.slots().of(0));
    return any != null && layout.map.settings().hasPackedLeaders()
        ? any.replicas().getFirst().node()
        : 0;
  }

  private long growth(int node) {
    return Math.max(0, share - freed[node]);
  }

  private boolean fits(int node) {
    return growth(node) == 0 || space.fitsKeys(node, growth(node));
  }

  /** Why the last group did not fit. */
  public String refusal() {
    return refusal;
  }
}
