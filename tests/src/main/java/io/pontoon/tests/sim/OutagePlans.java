package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Applies {@link FaultKind#OUTAGES} to a simulation's plan. */
@NullMarked
public final class OutagePlans {
  private static final long SECOND = 1_000_000_000L;
  public static final long OUTAGE_NANOS = 20 * SECOND;

  /** Before the first outage, replicas have time to spread over the zones. */
  private static final long FIRST_NANOS = 10 * SECOND;

  private static final long PERIOD_NANOS = 28 * SECOND;

  /** Long enough for two outages. */
  static final long SAFETY_NANOS = FIRST_NANOS + PERIOD_NANOS + OUTAGE_NANOS;

  /** The bounds on pauses hold for the default timers and limits. */
  private static final List<Setting<?>> USUAL =
      List.of(
          NodeConfig.RAFT_TICK,
          NodeConfig.RAFT_HEARTBEAT,
          NodeConfig.RAFT_ELECTION_TIMEOUT,
          NodeConfig.RAFT_INFLIGHT_MAX,
          NodeConfig.RAFT_APPEND_BYTES_MAX,
          NodeConfig.RAFT_LOG_BYTES_MAX,
          NodeConfig.MEMORY_BUFFERS_MAX,
          NodeConfig.SESSION_MAX,
          NodeConfig.SESSION_EXPIRY,
          PlacementConfig.DEAD_AFTER);

  private OutagePlans() {}

  /** As in production, only {@code node.zone} names the zones, and not {@code cluster.nodes}. */
  public static NodeConfig config(NodeConfig drawn) {
    List<NodeAddress> founders =
        drawn.get(NodeConfig.CLUSTER_NODES).stream()
            .map(node -> new NodeAddress(node.id(), node.host(), node.port(), ""))
            .toList();
    NodeConfig config =
        drawn
            .with(NodeConfig.CLUSTER_NODES, founders)
            .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
            .with(NodeConfig.WAL_BYTES_MAX, 16L << 20)
            .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 2L << 20);
    for (Setting<?> setting : USUAL) {
      config = withDefault(config, setting);
    }
    return config;
  }

  private static <T> NodeConfig withDefault(NodeConfig config, Setting<T> setting) {
    return config.with(setting, NodeConfig.defaults().get(setting));
  }

  /** Replaces the drawn outages with a series of which one ends before the next begins. */
  static List<Fault> faults(List<Fault> drawn, long safetyNanos, SimRandom random) {
    List<Fault> faults = new ArrayList<>(drawn);
    faults.removeIf(fault -> fault.kind() == FaultKind.OUTAGES);
    for (long at = FIRST_NANOS; at + OUTAGE_NANOS <= safetyNanos; at += PERIOD_NANOS) {
      faults.add(new Fault(FaultKind.OUTAGES, at, OUTAGE_NANOS, random.nextLong()));
    }
    faults.sort(Comparator.comparingLong(Fault::at));
    return List.copyOf(faults);
  }
}
