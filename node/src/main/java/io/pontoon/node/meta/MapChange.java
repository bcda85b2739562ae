package io.pontoon.node.meta;

import io.pontoon.common.acl.UserChange;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.raft.config.GroupConfig;
import java.util.List;
import java.util.SortedMap;

/**
 * Something that is asked of the map. Each says what it found as well as what it wants, so that one
 * that comes late, twice, or after what it asks has been done changes nothing.
 */
public sealed interface MapChange {
  /**
   * A node whose others have noted that it is this data directory: the map notes it too, unless it
   * knows one.
   */
  record StoreKnown(int node, long store) implements MapChange {}

  /**
   * A node has lost its memory and is there with a new data directory. Each of its replicas is to
   * be replaced by one with a new id, in the group's own time.
   *
   * @param lost the data directory that it was before: only when that is still the one in force
   */
  record Rejoin(int node, long lost, long store) implements MapChange {}

  /** One replica has lost its memory, and is to be replaced by one with a new id on its node. */
  record Replace(int group, int replica, int node) implements MapChange {}

  /**
   * A group's replica on one node is to be replaced by a new one on another, that has none of this
   * group. Only while the group is steady: one replacement at a time. But one that is only joining
   * may be replaced in any case: if its node is dead, the group would never be steady again. A move
   * from the joining replica to the node that it was to replace takes that replacement back.
   */
  record Move(int group, int from, int to) implements MapChange {}

  /** As {@link Move}, and the new replica should lead the group. */
  record MoveLeader(int group, int from, int to) implements MapChange {}

  /** A group has come to this configuration, and it is committed. */
  record ConfigReached(int group, GroupConfig config) implements MapChange {}

  /**
   * A node is there, at this place: a new one joins, a known one may have moved. Nothing happens
   * when the cluster knows another data directory by its id.
   */
  record Joined(int node, String host, int port, ClientPorts clients, String zone, long store)
      implements MapChange {
    /** A node with one lane; {@code clientPort} 0: it takes no clients. */
    public Joined(int node, String host, int port, int clientPort, String zone, long store) {
      this(node, host, port, new ClientPorts(clientPort, 1), zone, store);
    }
  }

  /** A node is not where the map has it, and has been found elsewhere. */
  record Relocated(int node, HostPort from, HostPort to) implements MapChange {
    public Relocated {
      if (to.host().isEmpty() || to.port() < 1 || to.port() > 65_535) {
        throw new IllegalArgumentException("no node is at " + to);
      }
    }
  }

  /**
   * What the cluster has in mind with a node. None leaves when too few would stay for all replicas
   * of a group.
   */
  record Intended(int node, NodeInfo.State state) implements MapChange {}

  /** A node that holds nothing any more is forgotten. */
  record Removed(int node) implements MapChange {}

  /** The cluster gets the id by which it is told from others of its name. */
  record Named(long clusterId) implements MapChange {}

  /** A steady group gets one more replica. */
  record Grow(int group, int to) implements MapChange {}

  /**
   * A steady group gets rid of one replica, never of its last; or a growing group of its new one.
   */
  record Shrink(int group, int from) implements MapChange {}

  /** A group should be led on this node, where it has a replica. */
  record Lead(int group, int node) implements MapChange {}

  /** As {@link Lead}, at an operator's request: leaders are no longer balanced. */
  record ManualLead(int group, int node) implements MapChange {}

  /** Leaders are balanced again. */
  record BalanceLeaders() implements MapChange {}

  /** A group without slots is added, with a replica on each of these nodes. The id is the next. */
  record AddGroup(int group, List<Integer> nodes) implements MapChange {
    public AddGroup {
      nodes = List.copyOf(nodes);
    }
  }

  /** A group takes another share of the ring; 0 sends it away, which the last one refuses. */
  record Weigh(int group, int weight) implements MapChange {}

  /**
   * The ring becomes {@code wanted}, if it still is {@code found}; groups are added and sent away
   * in the same step.
   */
  record Reshape(SlotOwners found, SlotOwners wanted, List<AddGroup> added, List<Integer> retired)
      implements MapChange {}

  /** A group that is leaving and owns nothing any more is forgotten. */
  record RemoveGroup(int group) implements MapChange {}

  /** A slot sets out from its owner to another group. */
  record Depart(int slot, int from, int to) implements MapChange {}

  /**
   * A slot has arrived, which the groups' own logs say: the map follows, whatever it had in mind
   * since.
   */
  record Arrived(SlotMove move) implements MapChange {}

  /** Whether slots set out by themselves to where the ring wants them. */
  record Rebalance(boolean on) implements MapChange {}

  /** Slots, and the pins that they are in, become one pin; unless that exceeds a limit. */
  record Pin(int anchor, List<Integer> slots) implements MapChange {}

  /** Slots follow the ring again. */
  record Unpin(List<Integer> slots) implements MapChange {}

  /** All members of the cluster know this {@link ClusterVersion}; it never falls. */
  record Upgraded(int version) implements MapChange {}

  /** Options get these values, unless any of them was set after the revision that was found. */
  record Configured(long found, SortedMap<String, String> values) implements MapChange {
    /** Whether the change has been made, or another one that it must not undo. */
    public boolean isOver(ClusterMap map) {
      return map.settings().hasChanged(values.keySet(), found);
    }
  }

  /** Users are added, replaced or removed, unless any of them has changed meanwhile. */
  record UsersChanged(UserChange change) implements MapChange {}

  /** A change of the prefix rules begins, unless another one came after the one that was found. */
  record RulesRequested(long found, PrefixRules next) implements MapChange {}

  /** A group has completed a phase of a change of the prefix rules, for so many of its keys. */
  record RulesReported(long number, RuleChange.Phase phase, int group, long keys, long bytes)
      implements MapChange {}

  /** A change of the prefix rules is aborted, unless it is decided. */
  record RulesRefused(long number, String why) implements MapChange {}

  /** The map after this change and, if anything has changed, an epoch later; else the same. */
  static ClusterMap apply(ClusterMap map, MapChange change) {
    return switch (change) {
      case StoreKnown known -> NodeChanges.storeKnown(map, known);
      case Rejoin rejoin -> NodeChanges.rejoin(map, rejoin);
      case Replace replace -> NodeChanges.replace(map, replace);
      case Joined joined -> NodeChanges.joined(map, joined);
      case Relocated relocated -> NodeChanges.relocated(map, relocated);
      case Intended intended -> NodeChanges.intended(map, intended);
      case Removed removed -> NodeChanges.removed(map, removed);
      case Named named ->
          map.clusterId() == 0 && named.clusterId != 0 ? map.next(named.clusterId) : map;
      case Move move -> ReplicaChanges.move(map, move);
      case MoveLeader move -> ReplicaChanges.moveLeader(map, move);
      case Grow grow -> ReplicaChanges.grow(map, grow);
      case Shrink shrink -> ReplicaChanges.shrink(map, shrink);
      case Lead lead -> ReplicaChanges.lead(map, lead);
      case ManualLead lead -> ReplicaChanges.manualLead(map, lead);
      case BalanceLeaders _ ->
          map.ring().manualLeaders().isEmpty()
              ? map
              : map.next(map.ring().withManualLeaders(List.of()));
      case ConfigReached reached -> ReplicaChanges.configReached(map, reached);
      case AddGroup added -> SlotChanges.addGroup(map, added);
      case Weigh weigh -> SlotChanges.weigh(map, weigh);
      case Reshape reshape -> SlotChanges.reshape(map, reshape);
      case RemoveGroup gone -> SlotChanges.removeGroup(map, gone);
      case Depart depart -> SlotChanges.depart(map, depart);
      case Arrived arrived -> SlotChanges.arrived(map, arrived.move);
      case Pin pin -> SlotChanges.pinned(map, map.ring().pins().with(pin.anchor, pin.slots));
      case Unpin unpin -> SlotChanges.pinned(map, map.ring().pins().without(unpin.slots));
      case RulesRequested request -> RuleChanges.begin(map, request);
      case RulesReported report -> RuleChanges.reported(map, report);
      case RulesRefused refused -> RuleChanges.refuse(map, refused);
      case Upgraded(int version) -> version > map.version() ? map.upgraded(version) : map;
      case Configured set ->
          set.isOver(map) ? map : map.configured(map.settings().with(set.values));
      case UsersChanged(UserChange wanted) ->
          wanted.isOver(map.users()) ? map : map.withUsers(map.users().with(wanted));
      case Rebalance(boolean on) -> on == map.ring().rebalancing() ? map : map.rebalancing(on);
    };
  }

  /** The map after all of these and, if anything has changed, one epoch later; else the same. */
  static ClusterMap applyAll(ClusterMap map, Iterable<? extends MapChange> changes) {
    ClusterMap changed = map;
    for (MapChange change : changes) {
      changed = apply(changed, change);
    }
    return changed == map ? map : changed.after(map);
  }
}
