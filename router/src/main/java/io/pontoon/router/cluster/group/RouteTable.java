package io.pontoon.router.cluster.group;

import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;
import java.util.BitSet;

/** A cluster map for the data path: the group of a slot is two array reads. Immutable. */
public final class RouteTable {
  private final ClusterMap map;
  private final int[] groups;
  private final int[] owners;
  private final boolean keyspaceEvents;
  private final boolean packedLeaders;
  private final PrefixRules rules;

  public RouteTable(ClusterMap map) {
    this(
        map,
        map.groups().stream()
            .mapToInt(GroupInfo::id)
            .filter(id -> id != GroupInfo.META)
            .sorted()
            .toArray());
  }

  private RouteTable(ClusterMap map, int[] groups) {
    this.map = map;
    this.groups = groups;
    this.owners = withoutDrained(map, groups);
    this.rules = map.rules().current();
    this.keyspaceEvents = EventClass.of(map.settings()) != 0;
    this.packedLeaders = map.settings().hasPackedLeaders();
  }

  private static int[] withoutDrained(ClusterMap map, int[] groups) {
    if (map.groups().stream().noneMatch(GroupInfo::isLeaving)) {
      return groups;
    }
    BitSet used = map.slots().groups();
    map.moves().forEach(move -> used.set(move.to()));
    return Arrays.stream(groups).filter(id -> used.get(id) || !map.group(id).isLeaving()).toArray();
  }

  /** The table of the next map. */
  public RouteTable next(ClusterMap newer) {
    return newer.groups().equals(map.groups())
        ? new RouteTable(newer, groups)
        : new RouteTable(newer);
  }

  public ClusterMap map() {
    return map;
  }

  public long epoch() {
    return map.epoch();
  }

  /** The epoch that requests carry: since then no slot has moved. */
  public long slotsEpoch() {
    return map.slotsEpoch();
  }

  /** Whether {@code notify-keyspace-events} turns any on. */
  public boolean hasKeyspaceEvents() {
    return keyspaceEvents;
  }

  /** Whether one node should lead all groups. */
  public boolean hasPackedLeaders() {
    return packedLeaders;
  }

  /** The prefix rules, which decide the slot of a key. */
  public PrefixRules rules() {
    return rules;
  }

  /** The group of the cursor's current key. */
  public int groupOf(KeyCursor key) {
    return groupOf(key.slot(rules));
  }

  public int groupOf(byte[] key) {
    return groupOf(rules.slot(key));
  }

  public int groupOf(int slot) {
    return map.slots().of(slot);
  }

  /** Ids of all groups except the meta group, ascending. Must not be modified. */
  public int[] groups() {
    return groups;
  }

  /**
   * As {@link #groups}, without leaving groups whose slots have all left. Commands on all keys skip
   * those, because they may be deleted before they answer.
   */
  public int[] owners() {
    return owners;
  }

  /** Nodes that may lead a group, including replicas that are joining or leaving. */
  public static int[] nodesOf(GroupInfo group) {
    return group.replicas().stream()
        .mapToInt(GroupInfo.ReplicaInfo::node)
        .filter(node -> node != GroupInfo.ReplicaInfo.NOWHERE)
        .distinct()
        .toArray();
  }
}
