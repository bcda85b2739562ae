package io.pontoon.node.legacy;

import io.pontoon.common.acl.Users;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reads cluster maps and map patches of the first format. */
@NullMarked
final class LegacyMaps {
  /**
   * The cluster version of converted maps. It is fixed, so that every build converts to the same
   * map.
   */
  private static final int CLUSTER_VERSION = 6;

  private static final List<NodeInfo.State> STATES =
      List.of(NodeInfo.State.ACTIVE, NodeInfo.State.LEAVING);
  private static final List<GroupInfo.Role> ROLES =
      List.of(GroupInfo.Role.VOTER, GroupInfo.Role.JOINING, GroupInfo.Role.LEAVING);

  private record RingInput(Map<Integer, Integer> weights, int virtualNodes) {}

  /**
   * Caches the computed rings, because a log holds many maps with the same ring and computing one
   * is slow.
   */
  private final Map<RingInput, SlotOwners> rings = new HashMap<>();

  ClusterMap map(byte[] bytes) {
    LegacyMessage map = new LegacyMessage(new ByteReader(bytes, 0, bytes.length));
    List<GroupInfo> groups = map.all(5).stream().map(LegacyMaps::group).toList();
    int virtualNodes = map.integer(3);
    Map<Integer, Integer> weights =
        groups.stream().collect(Collectors.toMap(GroupInfo::id, GroupInfo::weight));
    SlotOwners wanted =
        rings.computeIfAbsent(
            new RingInput(weights, virtualNodes), _ -> LegacyRing.owners(groups, virtualNodes));
    ByteBuffer slots = ByteBuffer.wrap(map.bytes(6));
    int[] owners = new int[SlotOwners.SLOTS];
    Arrays.setAll(owners, slot -> slots.getChar(2 * slot));
    return new ClusterMap(
        map.number(1),
        map.text(2),
        map.number(8),
        new ClusterMap.Ring(virtualNodes, map.integer(9), map.number(10) != 0, wanted),
        map.all(4).stream().map(LegacyMaps::node).toList(),
        groups,
        new SlotOwners(owners),
        moves(ByteBuffer.wrap(map.bytes(12))),
        map.number(7),
        map.integer(11),
        CLUSTER_VERSION,
        ClusterSettings.DEFAULTS,
        Users.NONE,
        ClusterRules.NONE);
  }

  static MapPatch patch(ByteBuffer in) {
    long clusterId = in.getLong();
    long base = in.getLong();
    long epoch = in.getLong();
    long slotsEpoch = in.getLong();
    int slots = in.getChar();
    in.getChar(); // the number of moves; they fill the remaining bytes
    List<MapPatch.Owner> owners = new ArrayList<>();
    for (int i = 0; i < slots; i++) {
      owners.add(new MapPatch.Owner(in.getChar(), in.getChar()));
    }
    return new MapPatch(clusterId, base, epoch, slotsEpoch, owners, moves(in));
  }

  private static List<SlotMove> moves(ByteBuffer in) {
    List<SlotMove> moves = new ArrayList<>();
    while (in.hasRemaining()) {
      moves.add(new SlotMove(in.getChar(), in.getChar(), in.getChar(), in.getLong()));
    }
    return moves;
  }

  private static NodeInfo node(LegacyMessage node) {
    return new NodeInfo(
        node.integer(1),
        node.text(2),
        node.integer(3),
        new ClientPorts(node.integer(12), 1),
        node.text(4),
        node.number(8),
        STATES.get(node.integer(13)));
  }

  private static GroupInfo group(LegacyMessage group) {
    return new GroupInfo(
        group.integer(1),
        group.all(6).stream().map(LegacyMaps::replica).toList(),
        group.integer(5),
        group.integer(10),
        group.integer(11),
        group.number(14) == 0);
  }

  private static GroupInfo.ReplicaInfo replica(LegacyMessage replica) {
    return new GroupInfo.ReplicaInfo(
        replica.integer(1), replica.integer(7), ROLES.get(replica.integer(9)));
  }
}
