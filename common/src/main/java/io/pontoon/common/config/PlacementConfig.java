package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.integer;

import io.pontoon.common.config.choice.LeaderPlacement;
import java.util.List;
import java.util.Map;

/**
 * The settings of placement; those of the node that leads the meta group count. In milliseconds.
 */
public final class PlacementConfig {
  /** Who creates pins. */
  public enum PinMode {
    AUTO,
    MANUAL
  }

  public static final Setting<Integer> DEAD_AFTER =
      Setting.of(
          "placement.dead-after",
          duration("1s", "7d"),
          "60s",
          "how long a node may be dead before its replicas are rebuilt on other nodes");
  public static final Setting<Integer> ZONE_DEAD_AFTER =
      Setting.of(
          "placement.zone-dead-after",
          duration("0s", "7d"),
          "0s",
          "the same when all nodes of a zone with several nodes are dead; 0s: ten times"
              + " placement.dead-after");
  public static final Setting<Integer> REPLICA_MOVES =
      Setting.of(
          "placement.replica-moves",
          integer("groups", 0, 1_000),
          "0",
          "maximum concurrent replica changes in the cluster; 0: only the limit per node applies");
  public static final Setting<Integer> REPLICA_MOVES_PER_NODE =
      Setting.of(
          "placement.replica-moves-per-node",
          integer("groups", 1, 100),
          "2",
          "maximum replicas that one node receives concurrently");
  public static final Setting<Long> GROUP_BYTES_MAX =
      Setting.of(
          "placement.group-bytes-max",
          ValueKind.size("1mb", "1024gb"),
          "4gb",
          "a group that uses more memory is split, if the CONFIG option auto-shards is on; unless"
              + " it is given, an eighth of the smallest memory.max or tiered capacity, at most"
              + " 4gb, and at least 1gb while every node holds all data");
  public static final Setting<Integer> LANE_BUSY =
      Setting.of(
          "placement.lane-busy",
          integer("percent", 1, 100),
          "70",
          "share of a lane's time above which its leaders spread and its busiest group splits;"
              + " below a third of it, leaders gather and groups merge");
  public static final Setting<Integer> MERGE_AFTER =
      Setting.of(
          "placement.merge-after",
          duration("3s", "20d"),
          "36h",
          "how long groups stay small and quiet before they merge, if the CONFIG option auto-shards"
              + " is on");
  public static final Setting<LeaderPlacement> LEADERS =
      Setting.of(
          "placement.leaders",
          ValueKind.choice(LeaderPlacement.class, Map.of()),
          "auto",
          "auto: one node leads all groups while their load fits, which is faster; spread: all"
              + " nodes lead, so that a failure interrupts fewer groups");
  public static final Setting<Integer> LOAD_MIN =
      Setting.of(
          "placement.load-min",
          integer("commands", 0, 1_000_000_000),
          "200",
          "a node that leads fewer commands a second is not relieved of load; 0: load moves"
              + " nothing");
  public static final Setting<Integer> LOAD_AFTER =
      Setting.of(
          "placement.load-after",
          duration("3s", "1d"),
          "4s",
          "how long a node is overloaded before leaders move; slots move after twice that time");
  public static final Setting<PinMode> PINS =
      Setting.of(
          "placement.pins",
          ValueKind.choice(PinMode.class, Map.of("on", PinMode.AUTO, "off", PinMode.MANUAL)),
          "auto",
          "whether slots that commands often use together are pinned to one group automatically, or"
              + " only by LOCALITY PIN");
  public static final Setting<Integer> SLOT_MOVES =
      Setting.of(
          "rebalance.slots",
          integer("slots", 0, 1_000),
          "0",
          "maximum concurrent slot moves in the cluster; 0: only the limits per node and group"
              + " apply");
  public static final Setting<Integer> SLOT_MOVES_PER_NODE =
      Setting.of(
          "rebalance.slots-per-node",
          integer("slots", 1, 1_000),
          "256",
          "maximum concurrent slot moves out of the groups that one node leads, and into them; a"
              + " slot counts once for each 32 KiB, up to four times");
  public static final Setting<Integer> SLOT_MOVES_PER_GROUP =
      Setting.of(
          "rebalance.slots-per-group",
          integer("slots", 1, 1_000),
          "256",
          "maximum concurrent slot moves out of one group");
  public static final Setting<Integer> SLOTS_PER_SECOND =
      Setting.of(
          "rebalance.slots-per-second",
          integer("slots", 0, 100_000),
          "0",
          "maximum slot moves started per second in the cluster; 0: 400 for each active node");
  public static final Setting<Integer> GROUP_LINGERS =
      Setting.of(
          "rebalance.group-lingers",
          duration("0s", "1h"),
          "30s",
          "how long an empty group is kept for late requests; keep it above 10 s, after which"
              + " groups query a transaction's outcome");

  static final List<Setting<?>> ALL =
      List.of(
          DEAD_AFTER,
          ZONE_DEAD_AFTER,
          REPLICA_MOVES,
          REPLICA_MOVES_PER_NODE,
          GROUP_BYTES_MAX,
          LANE_BUSY,
          MERGE_AFTER,
          LEADERS,
          LOAD_MIN,
          LOAD_AFTER,
          PINS,
          SLOT_MOVES,
          SLOT_MOVES_PER_NODE,
          SLOT_MOVES_PER_GROUP,
          SLOTS_PER_SECOND,
          GROUP_LINGERS);

  private PlacementConfig() {}
}
