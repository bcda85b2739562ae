package io.pontoon.common.topology;

import io.pontoon.common.acl.Users;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.ring.HashRing;
import io.pontoon.common.ring.PrefixRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Where everything lives. The state machine of the meta group; a change of anything makes a new map
 * with a greater epoch. {@code MessageCodec} makes bytes of it for the meta group's log and
 * snapshots, the map file and frames.
 *
 * @param epoch counts changes; 1 is the map of the bootstrap
 * @param cluster the cluster's name
 * @param clusterId tells it from every other cluster, of the same name too; 0 before the first
 *     leader of the meta group has drawn it
 * @param ring what the ring is made of besides the groups' weights, and whether slots follow it
 * @param nodes in order of id
 * @param groups in order of id, the meta group first
 * @param slots which group owns each slot
 * @param moves slots that are on their way, in order of slot
 * @param slotsEpoch the epoch in which a slot last changed its owner, or keys their slots: what was
 *     sent by an older map since then has found the right group all the same
 * @param nextGroup the id of the next group to be added; never falls
 * @param version what its members may say and write, see {@link ClusterVersion}
 * @param settings what {@code CONFIG SET} has set for all members
 * @param users who may log in, and do what
 * @param rules the prefix rules, which decide in which slot a key is stored
 */
public record ClusterMap(
    long epoch,
    String cluster,
    long clusterId,
    Ring ring,
    List<NodeInfo> nodes,
    List<GroupInfo> groups,
    SlotOwners slots,
    List<SlotMove> moves,
    long slotsEpoch,
    int nextGroup,
    int version,
    ClusterSettings settings,
    Users users,
    ClusterRules rules) {
  /**
   * What holds for all groups.
   *
   * @param virtualNodes into so many parts of the ring a new group's share is divided at most
   * @param replication how many voters each group should have, as far as there are nodes
   * @param rebalancing whether slots that are not where the ring wants them set out; those under
   *     way arrive in any case
   * @param wanted which group should own each slot that is not pinned
   * @param pins slots that are kept together
   * @param manualLeaders groups whose leader an operator has chosen, in order of id; while there
   *     are any, leaders are not balanced. Empty encodes to nothing, as earlier builds expect
   */
  public record Ring(
      int virtualNodes,
      int replication,
      boolean rebalancing,
      SlotOwners wanted,
      Pins pins,
      List<Integer> manualLeaders) {
    public Ring {
      if (virtualNodes < 1 || replication < 1) {
        throw new IllegalArgumentException(
            "not a ring: " + virtualNodes + " virtual nodes, " + replication + " replicas");
      }
      manualLeaders = List.copyOf(manualLeaders);
    }

    /** A ring without pins. */
    public Ring(int virtualNodes, int replication, boolean rebalancing, SlotOwners wanted) {
      this(virtualNodes, replication, rebalancing, wanted, Pins.NONE, List.of());
    }

    /** The same ring with other pins. */
    public Ring with(Pins changed) {
      return new Ring(virtualNodes, replication, rebalancing, wanted, changed, manualLeaders);
    }

    /** The same ring with other {@link #manualLeaders}. */
    public Ring withManualLeaders(List<Integer> groups) {
      return new Ring(virtualNodes, replication, rebalancing, wanted, pins, groups);
    }

    /** The group that should own a slot, pinned or not. */
    public int target(int slot) {
      int anchor = pins.anchorOf(slot);
      return wanted.of(anchor == Pins.NO_ANCHOR ? slot : anchor);
    }

    /** The {@link #target} of every slot. */
    public SlotOwners targets() {
      return wanted.with(
          pins.entries().stream()
              .map(each -> new MapPatch.Owner(each.slot(), wanted.of(each.anchor())))
              .toList());
    }
  }

  /** The groups that stand on the ring. */
  private static List<HashRing.Member> members(List<GroupInfo> groups) {
    return groups.stream()
        .filter(group -> group.id() != GroupInfo.META && !group.isLeaving())
        .map(group -> new HashRing.Member(group.id(), group.weight()))
        .toList();
  }

  /** The ring on which other groups stand. */
  static Ring ring(Ring before, List<GroupInfo> groups, int version) {
    boolean exact = version >= ClusterVersion.LOAD_REPORTS;
    int[] wanted =
        HashRing.next(before.wanted.toArray(), members(groups), before.virtualNodes, exact);
    return new Ring(
        before.virtualNodes,
        before.replication,
        before.rebalancing,
        new SlotOwners(wanted),
        before.pins,
        before.manualLeaders);
  }

  /** The epoch of an encoded map, whose first field it is: most maps that come are known. */
  public record Epoch(long epoch) {}

  public ClusterMap {
    if (epoch > 0 && (cluster.isEmpty() || groups.isEmpty())) {
      throw new IllegalArgumentException("not a map: cluster '" + cluster + "', " + groups);
    }
    if (version > ClusterVersion.CURRENT) {
      throw new IllegalArgumentException(
          "the cluster has been upgraded to version "
              + version
              + ", and this build supports "
              + ClusterVersion.CURRENT
              + " at most: use a newer build");
    }
    version = Math.max(ClusterVersion.FIRST, version);
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
    moves = List.copyOf(moves);
  }

  /** The version that decides which commands and options are available. */
  public int effectiveVersion() {
    return Math.max(ClusterVersion.FLOOR, version);
  }

  /** A map of a cluster whose members are all of this build. */
  public ClusterMap(
      long epoch,
      String cluster,
      long clusterId,
      Ring ring,
      List<NodeInfo> nodes,
      List<GroupInfo> groups,
      SlotOwners slots,
      List<SlotMove> moves,
      long slotsEpoch,
      int nextGroup) {
    this(
        epoch,
        cluster,
        clusterId,
        ring,
        nodes,
        groups,
        slots,
        moves,
        slotsEpoch,
        nextGroup,
        ClusterVersion.CURRENT,
        ClusterSettings.DEFAULTS,
        Users.NONE,
        ClusterRules.NONE);
  }

  /** The next map, whose members may say and write more. */
  public ClusterMap upgraded(int to) {
    return edit(epoch + 1, map -> map.version = to);
  }

  /** The same as the first map of a cluster that an earlier build could have founded. */
  public ClusterMap founded(int at) {
    return edit(epoch, map -> map.version = at);
  }

  /** The same as the first map of a cluster that starts with these prefix rules. */
  public ClusterMap founded(PrefixRules initial) {
    return edit(epoch, map -> map.rules = ClusterRules.initial(initial));
  }

  /** The same as the first map of a cluster that starts with these settings. */
  public ClusterMap founded(ClusterSettings initial) {
    return edit(epoch, map -> map.settings = initial);
  }

  /** The next map. If it has other rules, keys have changed their slots. */
  public ClusterMap withRules(ClusterRules changed) {
    return edit(
        epoch + 1,
        map -> {
          map.rules = changed;
          map.slotsEpoch = changed.revision() == rules.revision() ? slotsEpoch : epoch + 1;
        });
  }

  /** The components that differ between maps of one cluster, initially those of this map. */
  private final class Draft {
    long clusterId = clusterId();
    Ring ring = ring();
    List<NodeInfo> nodes = nodes();
    List<GroupInfo> groups = groups();
    SlotOwners slots = slots();
    List<SlotMove> moves = moves();
    long slotsEpoch = slotsEpoch();
    int nextGroup = nextGroup();
    int version = version();
    ClusterSettings settings = settings();
    Users users = users();
    ClusterRules rules = rules();
  }

  private ClusterMap edit(long newEpoch, Consumer<Draft> change) {
    Draft map = new Draft();
    change.accept(map);
    return new ClusterMap(
        newEpoch,
        cluster,
        map.clusterId,
        map.ring,
        map.nodes,
        map.groups,
        map.slots,
        map.moves,
        map.slotsEpoch,
        map.nextGroup,
        map.version,
        map.settings,
        map.users,
        map.rules);
  }

  /** The slot in which a key is stored. */
  public int slotOf(byte[] key) {
    return rules.current().slot(key);
  }

  /** The next map, in which slots set out to where the ring wants them, or do not. */
  public ClusterMap rebalancing(boolean on) {
    return next(
        new Ring(
            ring.virtualNodes, ring.replication, on, ring.wanted, ring.pins, ring.manualLeaders));
  }

  /** The next map, in which nodes and groups are others and every slot is where it was. */
  public ClusterMap next(List<NodeInfo> changedNodes, List<GroupInfo> changedGroups) {
    Ring changed = hasSameMembers(changedGroups) ? ring : ring(ring, changedGroups, version);
    return next(changedNodes, changedGroups, changed);
  }

  /**
   * As {@link #next(List, List)}, with a ring that is given instead of derived from the weights.
   */
  public ClusterMap next(
      List<NodeInfo> changedNodes, List<GroupInfo> changedGroups, SlotOwners wanted) {
    return next(
        changedNodes,
        changedGroups,
        new Ring(
            ring.virtualNodes,
            ring.replication,
            ring.rebalancing,
            wanted,
            ring.pins,
            ring.manualLeaders));
  }

  private ClusterMap next(List<NodeInfo> changedNodes, List<GroupInfo> changedGroups, Ring given) {
    // A new layout needs balanced leaders.
    boolean keepsLeaders =
        ring.manualLeaders.isEmpty() || replicaSets(groups).equals(replicaSets(changedGroups));
    return edit(
        epoch + 1,
        map -> {
          map.ring = keepsLeaders ? given : given.withManualLeaders(List.of());
          map.nodes = changedNodes;
          map.groups = changedGroups;
          map.nextGroup = Math.max(nextGroup, changedGroups.getLast().id() + 1);
        });
  }

  /** The loop spares the usual change of one group's replicas two lists of all groups. */
  private boolean hasSameMembers(List<GroupInfo> others) {
    boolean same = groups.size() == others.size();
    for (int i = 0; same && i < groups.size(); i++) {
      GroupInfo group = groups.get(i);
      GroupInfo other = others.get(i);
      same = group.id() == other.id() && group.weight() == other.weight();
    }
    return same || members(groups).equals(members(others));
  }

  private static List<List<GroupInfo.ReplicaInfo>> replicaSets(List<GroupInfo> groups) {
    Comparator<GroupInfo.ReplicaInfo> byId = Comparator.comparingInt(GroupInfo.ReplicaInfo::id);
    return groups.stream().map(group -> group.replicas().stream().sorted(byId).toList()).toList();
  }

  /** The next map, with other settings. */
  public ClusterMap configured(ClusterSettings changed) {
    return edit(epoch + 1, map -> map.settings = changed);
  }

  /** The next map, with other users. */
  public ClusterMap withUsers(Users changed) {
    return edit(epoch + 1, map -> map.users = changed);
  }

  /** The next map, with another ring. */
  public ClusterMap next(Ring changed) {
    return edit(epoch + 1, map -> map.ring = changed);
  }

  /** The next map, of the cluster that has this id. */
  public ClusterMap next(long drawnId) {
    return edit(epoch + 1, map -> map.clusterId = drawnId);
  }

  /** The next map, in which other slots are under way. */
  public ClusterMap moving(List<SlotMove> changed) {
    return edit(epoch + 1, map -> map.moves = changed);
  }

  /** The next map, in which a slot has arrived at a group, and is not under way any more. */
  public ClusterMap moved(int slot, int owner) {
    List<SlotMove> left = new ArrayList<>(moves);
    left.removeIf(move -> move.slot() == slot);
    return edit(
        epoch + 1,
        map -> {
          map.slots = slots.with(owner, slot);
          map.moves = left;
          map.slotsEpoch = epoch + 1;
        });
  }

  /** The same map as the one that follows {@code before}: several changes make one epoch. */
  public ClusterMap after(ClusterMap before) {
    List<SlotMove> numbered = new ArrayList<>();
    for (SlotMove move : moves) {
      long id = Math.min(move.id(), before.epoch + 1);
      numbered.add(new SlotMove(move.slot(), move.from(), move.to(), id));
    }
    return edit(
        before.epoch + 1,
        map -> {
          map.moves = numbered;
          map.slotsEpoch = slotsEpoch == before.slotsEpoch ? slotsEpoch : before.epoch + 1;
        });
  }

  /** Whether nodes and replicas are the same as in another map: only slots have moved. */
  public boolean hasSamePlaces(ClusterMap other) {
    return nodes.equals(other.nodes) && groups.equals(other.groups);
  }

  /** The node with this id; null when there is none. */
  public NodeInfo node(int id) {
    return find(nodes, NodeInfo::id, id);
  }

  /** The group with this id; null when there is none. */
  public GroupInfo group(int id) {
    return find(groups, GroupInfo::id, id);
  }

  /** The move of this slot; null when it stays where it is. */
  public SlotMove move(int slot) {
    return find(moves, SlotMove::slot, slot);
  }

  /** A binary search in a list that is sorted by {@code key}. */
  private static <T> T find(List<T> sorted, ToIntFunction<T> key, int wanted) {
    int low = 0;
    int high = sorted.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int found = key.applyAsInt(sorted.get(middle));
      if (found == wanted) {
        return sorted.get(middle);
      } else if (found < wanted) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return null;
  }
}
