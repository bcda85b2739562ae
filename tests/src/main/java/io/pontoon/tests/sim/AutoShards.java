package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Applies {@link FaultKind#AUTO_SHARDS} and {@link FaultKind#PACKED_LEADERS} to a simulation's
 * plan. Plans without these kinds are unchanged.
 */
@NullMarked
final class AutoShards {
  private static final long SECOND = 1_000_000_000;

  /**
   * The probability that a cluster with default settings also keeps the default thresholds for
   * splitting a group. Such a cluster seldom grows beyond one group.
   */
  private static final double DEFAULT_THRESHOLDS = 0.4;

  private static final List<FaultKind> LASTING =
      List.of(
          FaultKind.MAXMEMORY,
          FaultKind.ARCHIVE,
          FaultKind.SEARCH,
          FaultKind.UPGRADE,
          FaultKind.USERS,
          FaultKind.MESSAGES,
          FaultKind.TIERING,
          FaultKind.SMALL_DISKS);

  private AutoShards() {}

  /**
   * Adjusts the settings so that slots move fast, and little data or load makes the controller act.
   */
  static NodeConfig config(NodeConfig drawn, Settings settings, SimRandom random) {
    NodeConfig node =
        settings.faults().contains(FaultKind.PACKED_LEADERS)
            ? drawn.with(PlacementConfig.LEADERS, LeaderPlacement.AUTO)
            : drawn;
    if (!settings.faults().contains(FaultKind.AUTO_SHARDS)) {
      return node;
    }
    SimRandom own = random.stream("auto-shards");
    if (settings.isDefaultCluster() && random.stream("thresholds").chance(DEFAULT_THRESHOLDS)) {
      return node.with(
          PlacementConfig.LOAD_MIN, NodeConfig.defaults().get(PlacementConfig.LOAD_MIN));
    }
    // If nodes leave in this world, allow a higher size limit for groups. Groups merge only when
    // they are far below that limit.
    int groupBytesMax = settings.faults().contains(FaultKind.LEAVE) ? 4 << 20 : 64 << 10;
    return node.with(PlacementConfig.SLOT_MOVES, 0)
        .with(PlacementConfig.SLOT_MOVES_PER_NODE, 512)
        .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 256)
        .with(PlacementConfig.SLOTS_PER_SECOND, 20_000)
        .with(PlacementConfig.GROUP_BYTES_MAX, own.magnitude(4 << 10, groupBytesMax))
        .with(PlacementConfig.LOAD_MIN, 5)
        .with(PlacementConfig.MERGE_AFTER, (int) random.stream("merges").magnitude(3_000, 30_000))
        .with(PlacementConfig.LOAD_AFTER, (int) own.magnitude(300, 1_500));
  }

  /**
   * Returns {@code drawn} with additional faults that set the option {@code auto-shards}. The
   * option is set repeatedly, because a request is lost while the cluster has no controller.
   */
  static List<Fault> faults(List<Fault> drawn, Settings settings, long safetyNanos) {
    List<Fault> faults = new ArrayList<>(drawn);
    for (FaultKind lasting : LASTING) {
      if (settings.faults().contains(lasting)) {
        faults.removeIf(fault -> fault.kind() == lasting);
        faults.add(new Fault(lasting, SECOND, safetyNanos - SECOND, 0));
      }
    }
    for (long at = SECOND;
        settings.faults().contains(FaultKind.AUTO_SHARDS) && at < safetyNanos;
        at *= 2) {
      faults.add(new Fault(FaultKind.AUTO_SHARDS, at, 0, at));
    }
    faults.sort(Comparator.comparingLong(Fault::at));
    return List.copyOf(faults);
  }
}
