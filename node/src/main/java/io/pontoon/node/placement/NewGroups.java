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
 * have room, each in a zone of its own as far as there are zones.
 */
@NullMarked
public final class NewGroups {
  private final ClusterLayout layout;
  private final NodeSpace space;

  /** The bytes that each new group is expected to take over from the others. */
  private final long share;

  /** The bytes that each node will hand to the new groups, and has not been given back. */
  private final long[] freed;

  private String refusal = "";

  /** {@code count}: how many groups are added. */
  public NewGroups(ClusterMap map, Liveness liveness, Load load, int count) {
    layout = new ClusterLayout(map, liveness, PlacementLimits.DEFAULT);
    space = new NodeSpace(layout, load);
    freed = new long[layout.nodeIds.length];
    long weights = count;
    for (GroupInfo group : layout.groups) {
      weights += group.id() == GroupInfo.META ? 0 : group.weight();
    }
    long each = 0;
    for (int g = 0; g < layout.holders.length; g++) {
      long part = space.size(g) / weights;
      each += part;
      for (int node : layout.holders[g]) {
        freed[node] += part * count;
      }
    }
    share = each;
  }

  /** The IDs of the next group's nodes; empty if it does not fit, see {@link #refusal}. */
  public List<Integer> next(int copies) {
    List<Integer> left =
        new ArrayList<>(
            IntStream.range(0, freed.length).filter(node -> layout.takes[node]).boxed().toList());
    left.sort(Comparator.comparingInt(node -> layout.load[node]));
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
      space.add(best, growth(best));
      freed[best] = Math.max(0, freed[best] - share);
      chosen[i] = layout.nodeIds[best];
    }
    return Arrays.stream(chosen).boxed().toList();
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
