package io.pontoon.node.server;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.placement.GroupSize;
import io.pontoon.node.placement.LoadReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Builds this node's report for the controller from the latest measurements of its lanes. */
@NullMarked
final class LoadReporter implements Supplier<LoadReport> {
  /**
   * The bytes of the node's buffer budget that each replica needs. With the default budget, this
   * allows one replica for every 4 MB of heap. An idle replica uses an eighth of that heap.
   */
  private static final long BUFFERS_OF_REPLICA = 1 << 20;

  private static final long MEMORY_OF_REPLICA = 2 << 20;
  private static final int REPLICAS_MIN = 24;
  private static final int REPLICAS_MAX = 1_000;

  private final Lanes lanes;
  private final Disk disk;
  private final Supplier<ClusterMap> map;
  private final int replicasMax;
  private final List<LaneLoad> loads;

  LoadReporter(NodeConfig config, Lanes lanes, Disk disk, Supplier<ClusterMap> map) {
    this.lanes = lanes;
    this.disk = disk;
    this.map = map;
    long memoryMax = config.get(NodeConfig.MEMORY_MAX);
    long byHeap = NodeSettings.bufferBytes(config) / BUFFERS_OF_REPLICA;
    long fit = memoryMax == 0 ? byHeap : Math.min(byHeap, memoryMax / MEMORY_OF_REPLICA);
    replicasMax = Math.clamp(fit, REPLICAS_MIN, REPLICAS_MAX);
    long largeBytes = GroupSize.describedFrom(config.groupBytesMax(), memoryMax);
    long dataMax = Math.max(memoryMax, config.get(NodeConfig.TIERING_DATA_MAX));
    loads = lanes.all().stream().map(lane -> new LaneLoad(lane, largeBytes, dataMax)).toList();
  }

  /** Exports the lanes' measurements, which the controller's polls refresh. */
  void register(Metrics metrics) {
    for (int lane = 0; lane < loads.size(); lane++) {
      LaneLoad load = loads.get(lane);
      metrics.gauge(MetricName.LANE_WORK, Integer.toString(lane), load::executed);
      metrics.gauge(
          MetricName.LANE_LOAD,
          Integer.toString(lane),
          () -> load.latest().values().stream().mapToLong(LoadReport.Group::work).sum());
    }
  }

  /**
   * Builds the report, and starts the measurement for the next one, so that a stalled lane delays
   * no report.
   */
  @Override
  public LoadReport get() {
    List<LoadReport.Group> groups = new ArrayList<>();
    long used = 0;
    for (int lane = 0; lane < loads.size(); lane++) {
      LaneReport report = lanes.all().get(lane).report();
      Map<Integer, LoadReport.Group> measured = loads.get(lane).latest();
      used += report.dataBytes();
      for (ReplicaStatus replica : report.replicas()) {
        LoadReport.Group idle = new LoadReport.Group(replica.group(), replica.dataBytes());
        groups.add(measured.getOrDefault(replica.group(), idle));
      }
      loads.get(lane).refresh(map.get().ring().pins());
    }
    return new LoadReport(
        used,
        lanes.all().getFirst().parts().memory().ownMax(),
        lanes.evictsAnyKey(),
        disk.freeBytes(),
        disk.totalBytes(),
        lanes.fitness().isUnfit(),
        groups,
        loads.size(),
        replicasMax,
        loads.stream().map(LaneLoad::busyMillis).toList(),
        lanes.tiering());
  }
}
