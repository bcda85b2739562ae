package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Pins;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.Arrays;
import java.util.SortedMap;

/**
 * Slots that set out to where the ring wants them, and groups that are forgotten when they have
 * none left. A pause holds all slots back, those of groups that leave as well: whoever asked for it
 * wants quiet. Only {@linkplain Load#gathered gathered} slots move then, because a script would
 * otherwise fail.
 *
 * <p>Those from which the fewest are under way are asked first, so that all take part. Each sends a
 * run of slots to one group, because their entries then share messages and syncs. A slot sets out
 * only when both groups have a leader and enough voters to go on.
 */
final class SlotRebalancer {
  /**
   * Small slots wait mostly for commits, so many move at once. A large one has a whole piece in
   * flight, ahead of the clients' writes, and counts more against a node's limit.
   */
  private static final int BYTES_OF_WEIGHT = 32 << 10;

  private static final int WEIGHT_MAX = 4;

  /** A group fills its limit, or the cluster's if that is lower, in this many turns. */
  private static final int TURNS = 3;

  private final PlanBuilder planBuilder;
  private final ClusterLayout clusterLayout;
  private final SortedMap<Integer, Integer> gathered;

  /** How many slots each group owns, sends, and takes in. */
  private final int[] owned;

  private final int[] sending;
  private final int[] receiving;

  /** How many slots the groups that each node should lead send, and take in. */
  private final int[] nodeSending;

  private final int[] nodeReceiving;
  private int moving;

  SlotRebalancer(PlanBuilder planBuilder) {
    this.planBuilder = planBuilder;
    clusterLayout = planBuilder.clusterLayout;
    gathered = planBuilder.load.gathered();
    int n = clusterLayout.holders.length;
    owned = new int[n];
    sending = new int[n];
    receiving = new int[n];
    nodeSending = new int[clusterLayout.nodeIds.length];
    nodeReceiving = new int[clusterLayout.nodeIds.length];
    for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
      int owner = clusterLayout.group(clusterLayout.map.slots().of(slot));
      if (owner >= 0) {
        owned[owner]++;
      }
    }
    for (SlotMove move : clusterLayout.map.moves()) {
      int from = clusterLayout.group(move.from());
      int to = clusterLayout.group(move.to());
      if (from >= 0) {
        sending[from]++;
      }
      if (to >= 0) {
        receiving[to]++;
      }
      if (from >= 0 && to >= 0) {
        reserve(move.slot(), from, to);
      }
      // One that waits for a group that cannot go on costs nothing: it must not hold up the others.
      if (from >= 0 && to >= 0 && clusterLayout.decides[from] && clusterLayout.decides[to]) {
        count(move.slot(), from, to);
      }
    }
  }

  private void count(int slot, int from, int to) {
    moving++;
    int weight = Math.clamp(slotBytes(slot, from) / BYTES_OF_WEIGHT, 1, WEIGHT_MAX);
    nodeSending[leader(from)] += weight;
    nodeReceiving[leader(to)] += weight;
  }

  /** The node that should lead a group that has a majority. */
  private int leader(int g) {
    return clusterLayout.holders[g].length == 0 ? 0 : clusterLayout.holders[g][0];
  }

  private boolean hasRoom(int[] ofNodes, int g) {
    return moving < planBuilder.placementLimits.slotMoves()
        && ofNodes[leader(g)] < planBuilder.placementLimits.slotMovesPerNode();
  }

  void send() {
    ClusterMap map = clusterLayout.map;
    if (map.ring().rebalancing() || !gathered.isEmpty()) {
      int[] desired = (map.ring().rebalancing() ? map.ring().targets() : map.slots()).toArray();
      gathered.forEach((slot, group) -> desired[slot] = group);
      send(desired);
    }
  }

  /** {@code desired}: the group that should own each slot. */
  private void send(int[] desired) {
    int[] slots = inOrderOfOwner(desired);
    int[] next = new int[clusterLayout.holders.length + 1];
    for (int i = slots.length - 1; i >= 0; i--) {
      next[owner(slots[i])] = i;
    }
    int[] ends = new int[clusterLayout.holders.length];
    for (int i = 0; i < slots.length; i++) {
      ends[owner(slots[i])] = i + 1;
    }
    int groupMax = planBuilder.placementLimits.slotMovesPerGroup();
    int run = Math.max(1, Math.min(groupMax, planBuilder.placementLimits.slotMoves()) / TURNS);
    for (int level = 0; level < groupMax; level += run) {
      for (int g = 0; g < ends.length; g++) {
        int most = Math.min(groupMax, level + run);
        for (; next[g] < ends[g] && sending[g] < most && hasRoom(nodeSending, g); next[g]++) {
          int slot = slots[next[g]];
          int to = clusterLayout.group(desired[slot]);
          if (admit(slot, g, to)) {
            planBuilder.depart(slot, clusterLayout.groupId(g), desired[slot]);
            sending[g]++;
            receiving[to]++;
            count(slot, g, to);
          }
        }
      }
    }
  }

  private long slotBytes(int slot, int g) {
    return planBuilder.space.slotBytes(g, slot, owned[g]);
  }

  /** Reserves room for a slot on the nodes that need some, if they all have it. */
  private boolean admit(int slot, int from, int to) {
    if (!hasRoom(nodeReceiving, to)) {
      return false;
    }
    NodeSpace space = planBuilder.space;
    long bytes = slotBytes(slot, from);
    for (int node : clusterLayout.holders[to]) {
      if (clusterLayout.isAlive(node) && needsRoom(slot, from, node)) {
        if (space.isAwaited(node)) {
          return false;
        }
        if (!(clusterLayout.holds(from, node)
            ? space.fitsCopy(node, bytes)
            : space.fitsKeys(from, node, bytes))) {
          planBuilder.blockSlot(to, node, bytes);
          return false;
        }
      }
    }
    reserve(slot, from, to);
    return true;
  }

  /** A node of both groups gains no keys, but has them twice until the slot has arrived. */
  private boolean needsRoom(int slot, int from, int node) {
    return !clusterLayout.holds(from, node) || planBuilder.space.isLarge(slot);
  }

  private void reserve(int slot, int from, int to) {
    for (int node : clusterLayout.holders[to]) {
      if (needsRoom(slot, from, node)) {
        planBuilder.space.add(node, slotBytes(slot, from));
      }
    }
  }

  private int owner(int slot) {
    return clusterLayout.group(clusterLayout.map.slots().of(slot));
  }

  /** The slots that can set out, each owner's together: gathered and pinned ones first. */
  private int[] inOrderOfOwner(int[] desired) {
    boolean[] underWay = new boolean[SlotOwners.SLOTS];
    for (SlotMove move : clusterLayout.map.moves()) {
      underWay[move.slot()] = true;
    }
    boolean[] able = new boolean[clusterLayout.holders.length];
    for (int g = 0; g < able.length; g++) {
      able[g] = clusterLayout.decides[g] && planBuilder.load.leader(clusterLayout.groupId(g)) != 0;
    }
    long[] keys = new long[SlotOwners.SLOTS];
    int count = 0;
    for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
      int from = owner(slot);
      int to = clusterLayout.group(desired[slot]);
      if (!underWay[slot] && from >= 0 && to >= 0 && from != to && able[from] && able[to]) {
        boolean pinned =
            gathered.containsKey(slot)
                || clusterLayout.map.ring().pins().anchorOf(slot) != Pins.NO_ANCHOR;
        keys[count++] = (long) from << 33 | (pinned ? 0 : 1L << 32) | (long) to << 16 | slot;
      }
    }
    Arrays.sort(keys, 0, count);
    int[] slots = new int[count];
    for (int i = 0; i < count; i++) {
      slots[i] = (int) keys[i] & 0xffff;
    }
    return slots;
  }

  /** Forgets the groups that have been empty for long enough. */
  void forgetEmpty() {
    for (int g = 0; g < owned.length; g++) {
      int id = clusterLayout.groupId(g);
      if (id != GroupInfo.META
          && clusterLayout.groups.get(g).isLeaving()
          && owned[g] == 0
          && sending[g] == 0
          && receiving[g] == 0
          && planBuilder.load.emptyMillis(id) > 0
          && planBuilder.load.emptyMillis(id) >= planBuilder.placementLimits.removeAfterMillis()) {
        planBuilder.add(new MapChange.RemoveGroup(id), "remove group " + id, "its slots have left");
      }
    }
  }
}
